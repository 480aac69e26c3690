import type { Allocation, ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { findAlloc, findAllocOfJob, taskOf } from '../alloc/alloc-lookup.js';
import { findJob } from '../job/job-lookup.js';
import { UsageError } from '../shared/command.js';

export const TASK_FLAGS = {
  job: { kind: 'string', value: 'job', usage: 'profile a task in the newest running allocation of this job' },
  alloc: { kind: 'string', value: 'allocation id or prefix', usage: 'profile a task of this allocation' },
  group: { kind: 'string', usage: 'with -job: use an allocation of this group' },
  task: { kind: 'string', usage: 'task to profile; required if several have the driver node' },
} as const;

const AGENT_ONLY = ['node-id', 'server-id', 'since'] as const;

export type TaskFlags = Readonly<Partial<Record<keyof typeof TASK_FLAGS | (typeof AGENT_ONLY)[number], string>>>;

/** Whether the flags select a task instead of an agent. @throws UsageError for those that contradict each other */
export function selectsTask(flags: TaskFlags): boolean {
  if (flags.group !== undefined && flags.job === undefined) throw new UsageError('-group needs -job');
  const [target, other] = (['job', 'alloc', ...AGENT_ONLY] as const).filter((name) => flags[name] !== undefined);
  if (target !== 'job' && target !== 'alloc') {
    if (flags.task !== undefined) throw new UsageError('-task needs -job or -alloc');
    return false;
  }
  if (other !== undefined) throw new UsageError(`-${other} cannot be used with -${target}`);
  if (flags[target] === '') throw new UsageError(`-${target} must not be empty`);
  return true;
}

/** The task that the flags select. Without `-task`, tasks of other drivers and those that have ended are passed over. */
export async function findTask(
  client: ApiClient,
  flags: TaskFlags,
): Promise<{ readonly alloc: Allocation; readonly task: string }> {
  const { job } = flags;
  const alloc = await (job === undefined
    ? findAlloc(client, flags.alloc ?? '')
    : findAllocOfJob(client, job, flags.group ?? (await findGroup(client, job, flags.task))));
  const tasks = alloc.Job?.TaskGroups?.find(({ Name }) => Name === alloc.TaskGroup)?.Tasks ?? [];
  const [only, second] = tasks.filter(
    ({ Name, Driver }) => Driver === 'node' && alloc.TaskStates?.[Name]?.State === 'running',
  );
  return { alloc, task: taskOf(alloc, flags.task ?? (second === undefined ? only?.Name : undefined)) };
}

/** The group with the named task, or else with a task of the driver `node`. */
async function findGroup(client: ApiClient, jobId: string, task: string | undefined): Promise<string | undefined> {
  const job = await findJob(client, jobId);
  const { TaskGroups } = await withErrorPrefix('Error querying job: ', () => client.get('/v1/job/{id}', job));
  const names = (TaskGroups ?? [])
    .filter(({ Tasks }) => Tasks?.some(({ Name, Driver }) => (task === undefined ? Driver === 'node' : Name === task)))
    .map(({ Name }) => Name);
  if (names.length <= 1) return names[0];
  throw new Error(`Job ${goQuote(job.id)} has several groups to profile. Choose one with -group: ${names.join(', ')}`);
}
