import type { Allocation, AllocationListStub, ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { findJob } from '../job/job-lookup.js';
import { UsageError } from '../shared/command.js';
import { requireById } from '../shared/id-lookup.js';
import { inNamespace } from '../shared/in-namespace.js';
import { allocTable } from './alloc-table.js';

/** Finds an allocation by ID or prefix in all namespaces that the caller may read. @throws an `Error` without a single match */
export async function findAlloc(client: ApiClient, prefix: string): Promise<Allocation> {
  const stub = await withErrorPrefix('Error querying allocation: ', () =>
    requireById(prefix, {
      list: (start) => client.get('/v1/allocations', { ...client.anyNamespace, prefix: start }),
      one: 'allocation',
      many: 'allocations',
      table: (allocs) => allocTable(allocs, { isVerbose: true, nowMs: Date.now() }),
    }),
  );
  return fetchFullAlloc(client, stub);
}

/**
 * Finds the newest running allocation of a job, or the newest one if none is running.
 * @param group - the task group to look in; by default, all groups
 */
export async function findAllocOfJob(client: ApiClient, jobId: string, group?: string): Promise<Allocation> {
  const job = await findJob(client, jobId);
  const allocs = await withErrorPrefix('Error querying job: ', () => client.get('/v1/job/{id}/allocations', job));
  const isRunning = ({ ClientStatus }: AllocationListStub): number => Number(ClientStatus === 'running');
  const [stub] = allocs
    .filter(({ TaskGroup }) => group === undefined || TaskGroup === group)
    .toSorted((a, b) => isRunning(b) - isRunning(a) || (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0));
  if (stub === undefined) throw new Error(`No allocations for job ${goQuote(job.id)} found`);
  return fetchFullAlloc(client, stub);
}

const fetchFullAlloc = (client: ApiClient, { ID, Namespace }: AllocationListStub): Promise<Allocation> =>
  withErrorPrefix('Error querying allocation: ', () =>
    client.get('/v1/allocation/{id}', { id: ID, ...inNamespace(Namespace) }),
  );

/** Task names in the order of the job. */
export function tasksOf({ Job, TaskGroup, TaskStates }: Allocation): readonly string[] {
  const group = (Job?.TaskGroups ?? []).find(({ Name }) => Name === TaskGroup);
  return group?.Tasks?.map(({ Name }) => Name) ?? Object.keys(TaskStates ?? {}).toSorted();
}

/** The named task, or the only task if no name is given. @throws an `Error` that lists the tasks */
export function taskOf(alloc: Allocation, named: string | undefined): string {
  const tasks = tasksOf(alloc);
  const [only] = tasks;
  if (named === undefined && only !== undefined && tasks.length === 1) return only;
  if (named !== undefined && tasks.includes(named)) return named;
  const problem = named === undefined ? 'has more than one task, or none' : `has no task ${goQuote(named)}`;
  throw new Error(`Allocation ${goQuote(alloc.ID)} ${problem}. Its tasks: ${tasks.join(', ')}`);
}

/** The task from the argument or `-task`, if any. @throws UsageError if both are given and differ */
export function namedTask(argument: string | undefined, flag: string | undefined): string | undefined {
  if (argument !== undefined && flag !== undefined && argument !== flag) {
    throw new UsageError('The argument and -task name different tasks');
  }
  return argument ?? flag;
}
