import type { AllocationListStub, ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { keepWatching } from '#workstation';
import { findAlloc } from '../alloc/alloc-lookup.js';
import { isClientTerminal } from '../alloc/alloc-state.js';
import { selectGroups } from '../job/job-groups.js';
import { findJob } from '../job/job-lookup.js';
import type { CliIo } from '../shared/cli-io.js';
import { inNamespace } from '../shared/in-namespace.js';
import { mapPorts, type PortMapping, type PortRequest } from './port-mappings.js';

/** The allocations that connections can go to. */
export interface Target {
  readonly namespace: string;
  readonly mappings: readonly PortMapping[];
  /** Whether another allocation may accept a connection that all current ones refuse. */
  readonly hasReplacements: boolean;
  describe(group: string): string;
  /** Allocation IDs, best first. @param previous - the one that took the last connection */
  candidates(group: string, previous?: string): readonly string[];
  /** Keeps the candidates current. Rejects when there will be no more. */
  watch(options: { readonly io: CliIo; readonly signal: AbortSignal }): Promise<void>;
}

export async function findAllocTarget(
  client: ApiClient,
  prefix: string,
  ports: readonly PortRequest[],
): Promise<Target> {
  const {
    ID: id,
    Namespace: namespace,
    ClientStatus,
    Job,
    TaskGroup,
    AllocatedResources,
  } = await findAlloc(client, prefix);
  if (ClientStatus !== 'running') throw new Error(`Allocation ${goQuote(id)} is not running: it is ${ClientStatus}`);
  const groups = (Job?.TaskGroups ?? []).filter(({ Name }) => Name === TaskGroup);
  return {
    namespace,
    mappings: mapPorts(ports, groups, AllocatedResources?.Shared?.Ports ?? []),
    hasReplacements: false,
    describe: () => `allocation ${id.slice(0, 8)}`,
    candidates: () => [id],
    watch: ({ io, signal }) =>
      new Promise((_resolve, reject) => {
        keepWatching(
          (given) => client.watch('/v1/allocation/{id}', { id, ...inNamespace(namespace) }, given),
          (alloc) => {
            if (isClientTerminal(alloc))
              reject(new Error(`Allocation ${goQuote(id)} has stopped. -job follows replacements`));
          },
          { say: (line) => io.writeError(`${line}\n`), signal },
        ).catch(reject);
      }),
  };
}

export async function findJobTarget(
  client: ApiClient,
  wanted: { readonly job: string; readonly group: string | undefined },
  ports: readonly PortRequest[],
): Promise<Target> {
  const key = await findJob(client, wanted.job);
  const job = await client.get('/v1/job/{id}', key);
  if (job.Status === 'dead' || job.Stop) throw new Error(`Job ${goQuote(key.id)} is not running`);
  let allocs = await client.get('/v1/job/{id}/allocations', key);
  return {
    namespace: key.namespace,
    mappings: mapPorts(ports, selectGroups(job, wanted.group)),
    hasReplacements: true,
    describe: (group) => `job ${goQuote(key.id)}, group ${goQuote(group)}`,
    candidates: (group, previous) =>
      rankAllocs(
        allocs.filter(({ TaskGroup }) => TaskGroup === group),
        previous,
      ),
    watch: ({ io, signal }) =>
      keepWatching(
        (given) => client.watch('/v1/job/{id}/allocations', key, given),
        (latest) => (allocs = latest),
        { say: (line) => io.writeError(`${line}\n`), signal },
      ),
  };
}

/** IDs of the running allocations, best first. Among equals the previous one stays, as it may hold the user's session. */
function rankAllocs(allocs: readonly AllocationListStub[], previous: string | undefined): readonly string[] {
  const penalty = ({ ID, DesiredStatus, DeploymentStatus }: AllocationListStub): number =>
    8 * Number(DesiredStatus !== 'run') +
    4 * Number(DeploymentStatus?.Canary === true) +
    2 * Number(DeploymentStatus?.Healthy !== true) +
    Number(ID !== previous);
  return allocs
    .filter(({ ClientStatus }) => ClientStatus === 'running')
    .toSorted((a, b) => penalty(a) - penalty(b) || b.CreateIndex - a.CreateIndex)
    .map(({ ID }) => ID);
}
