import { compileAcl, parsePolicy, type Acl, type WorkloadIdentity } from '@steppe/acl';
import { policiesOfWorkload } from '@steppe/acl/internal';
import type { AclPolicy, Task } from '@steppe/domain';
import { EXPOSURE_KINDS, API_AUDIENCE, DEFAULT_VAULT_IDENTITY, identitiesOf } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import {
  ACL_POLICIES,
  ALLOCATIONS,
  CSI_VOLUMES,
  csiVolumeKey,
  HOST_VOLUMES,
  NODES,
  variableKey,
  VARIABLES,
  type CsiVolumeRow,
  type Exposure,
} from '@steppe/state/internal';
import { compareBytes } from '@steppe/values';
import { jobOfAllocation, jobVersion, readJob } from '../../scheduling/job-rows.js';

/** Jobs choose the names, and the list must fit into one transaction. */
const MAX_NAME_LENGTH = 200;

/** Lists the secrets that a node could read through its stored allocations, running or not; sorted. */
export function exposuresOf(reader: StateReader, nodeId: string): readonly Exposure[] {
  const distinct = new Map<string, Exposure>();
  for (const { kind, namespace, name } of findExposures(reader, nodeId)) {
    distinct.set(`${EXPOSURE_KINDS.indexOf(kind)} ${namespace} ${name}`, {
      kind,
      namespace,
      name: name.slice(0, MAX_NAME_LENGTH),
    });
  }
  return [...distinct].toSorted(([a], [b]) => compareBytes(a, b)).map(([, exposure]) => exposure);
}

function* findExposures(reader: StateReader, nodeId: string): Generator<Exposure> {
  const { attributes = {} } = reader.get(NODES, nodeId) ?? {};
  if (attributes['consul.configured'] === 'true' || 'consul.version' in attributes) {
    yield { kind: 'consul', namespace: '', name: "the agent's consul.token" };
  }
  for (const { namespace, name } of reader.find(HOST_VOLUMES, 'node', nodeId))
    yield { kind: 'volume', namespace, name };
  for (const { namespace, id, sealed } of csiVolumes(reader, nodeId)) {
    if (sealed !== '') yield { kind: 'secret', namespace, name: `CSI volume: ${id}` };
  }
  const acls = new Map<string, Acl>();
  // A job chooses how many allocations it leaves on a node, and this search does not yield.
  const [groups, workloads] = [new Set<string>(), new Set<string>()];
  for (const { id: allocationId, namespace, jobId: id, jobModifyIndex, taskGroup: group } of reader.find(
    ALLOCATIONS,
    'node',
    nodeId,
  )) {
    if (!isNew(groups, [namespace, id, jobModifyIndex, group])) continue;
    const job = jobVersion(reader, { namespace, id }, jobModifyIndex) ?? readJob(reader, { namespace, id });
    // Child jobs have the identity of their parent.
    const jobId = job?.parentId || id;
    yield { kind: 'job', namespace, name: jobId };
    const tasks = job?.taskGroups.find(({ name }) => name === group)?.tasks;
    for (const task of tasks ?? []) yield* declaredSecrets(namespace, jobId, task);
    for (const { name: task } of tasks ?? [{ name: '' }]) {
      if (!isNew(workloads, [namespace, jobId, group, task])) continue;
      yield* grantedSecrets(reader, { allocationId, namespace, jobId, group, task }, acls);
    }
  }
}

function isNew(seen: Set<string>, parts: readonly unknown[]): boolean {
  const key = JSON.stringify(parts);
  if (seen.has(key)) return false;
  seen.add(key);
  return true;
}

/** A node gets the secrets of the volumes that it mounts, and of all volumes of a controller that it runs. */
function* csiVolumes(reader: StateReader, nodeId: string): Generator<CsiVolumeRow> {
  const plugins = new Set<string>();
  for (const allocation of reader.find(ALLOCATIONS, 'node', nodeId)) {
    const { namespace, csiClaims = [], taskGroup } = allocation;
    yield* csiClaims.flatMap(({ volumeId }) => reader.get(CSI_VOLUMES, csiVolumeKey(namespace, volumeId)) ?? []);
    const group = jobOfAllocation(reader, allocation)?.taskGroups.find(({ name }) => name === taskGroup);
    for (const { csiPlugin } of group?.tasks ?? []) {
      if (csiPlugin !== undefined && csiPlugin.type !== 'node') plugins.add(csiPlugin.id);
    }
  }
  for (const plugin of plugins) yield* reader.find(CSI_VOLUMES, 'plugin', plugin);
}

function* declaredSecrets(namespace: string, jobId: string, task: Task): Generator<Exposure> {
  if (task.vault !== undefined) {
    yield { kind: 'vault-role', namespace, name: `${task.vault.role || 'the default role'} (job ${jobId})` };
  }
  for (const { provider, path } of task.secrets) yield { kind: 'secret', namespace, name: `${provider}: ${path}` };
  for (const { name, audience } of identitiesOf(task)) {
    if (name === DEFAULT_VAULT_IDENTITY) continue;
    for (const each of audience)
      if (each !== API_AUDIENCE) yield { kind: 'identity', namespace, name: `${each} (job ${jobId})` };
  }
}

/** @param acls - by the names of their policies, so that the variables are scanned once for each set */
function* grantedSecrets(reader: StateReader, workload: WorkloadIdentity, acls: Map<string, Acl>): Generator<Exposure> {
  const { namespace, jobId, group, task } = workload;
  const policies = policiesOfWorkload(workload, reader.rows(ACL_POLICIES));
  for (const { name } of policies) yield { kind: 'acl-policy', namespace, name };
  const key = policies.map(({ name }) => name).join();
  const parts = ['nomad/jobs', jobId, group, task];
  const candidates =
    key === '' || acls.has(key)
      ? parts.flatMap(
          (_, at) => reader.get(VARIABLES, variableKey({ namespace, path: parts.slice(0, at + 1).join('/') })) ?? [],
        )
      : reader.rows(VARIABLES);
  const acl = acls.get(key) ?? compileAcl(policies.flatMap(rulesOf));
  acls.set(key, acl);
  for (const each of candidates) {
    if (acl.allowVariableOperation(each.namespace, each.path, 'read', workload))
      yield { kind: 'variable', namespace: each.namespace, name: each.path };
  }
}

function rulesOf({ rules }: AclPolicy): readonly ReturnType<typeof parsePolicy>[] {
  try {
    return [parsePolicy(rules)];
  } catch {
    // It grants nothing, and must not prevent an eviction.
    return [];
  }
}
