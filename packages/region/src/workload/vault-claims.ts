import type { Allocation, Job, Task } from '@steppe/domain';
import type { ClaimVariables } from '@steppe/domain/internal';
import { interpolateClaim } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { NODES } from '@steppe/state';

export interface Workload {
  readonly region: string;
  readonly allocation: Allocation;
  readonly job: Job;
  /** The value of the claim `nomad_job_id`. */
  readonly jobId: string;
  readonly task: Task;
}

/**
 * The claims that only the identity for Vault has.
 * @param extraClaims - from the server's configuration; a job has no say in them
 */
export function vaultClaims(
  reader: StateReader,
  workload: Workload,
  extraClaims: Readonly<Record<string, string>>,
): Readonly<Record<string, unknown>> {
  const role = workload.task.vault?.role ?? '';
  const variables = variablesOf(reader, workload);
  const extra = Object.entries(extraClaims).map(([name, text]) => [name, interpolateClaim(text, variables)] as const);
  return {
    ...(role !== '' && { vault_role: role }),
    ...(extra.length > 0 && { extra_claims: Object.fromEntries(extra) }),
  };
}

function variablesOf(reader: StateReader, { region, allocation, job, jobId, task }: Workload): ClaimVariables {
  const node = reader.get(NODES, allocation.nodeId);
  return {
    'job.region': region,
    'job.namespace': allocation.namespace,
    'job.id': jobId,
    'job.node_pool': job.nodePool,
    'group.name': allocation.taskGroup,
    'alloc.id': allocation.id,
    'task.name': task.name,
    'node.id': allocation.nodeId,
    'node.datacenter': node?.datacenter ?? '',
    'node.pool': node?.nodePool ?? '',
    'node.class': node?.nodeClass ?? '',
    'vault.cluster': task.vault?.cluster ?? '',
    'vault.namespace': task.vault?.namespace ?? '',
    'vault.role': task.vault?.role ?? '',
  };
}
