import type { AllocationListStub, Job } from '@steppe/api';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { namedTask } from '../../alloc/alloc-lookup.js';
import { startPosition } from '../../alloc/tail.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../../shared/command.js';
import { selectGroups } from '../job-groups.js';
import { findJob, requireJobId } from '../job-lookup.js';
import { formerAllocs, logSources } from './log-sources.js';
import { LOG_FLAGS, logTypes, showLogs, type Sources } from './show-logs.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...LOG_FLAGS,
  group: { kind: 'string', usage: 'show only this group' },
  task: { kind: 'string', usage: 'show only this task' },
  all: { kind: 'bool', usage: 'include allocations that were stopped or replaced' },
} as const satisfies FlagTable;

type Allocs = readonly AllocationListStub[];

export const jobLogs = defineCommand({
  flags: FLAGS,
  takes: '<job> [<task>]',
  help: 'Shows the output of all instances of a job, each line with its allocation and task. -tail, -n and -c apply to each log.',
  run: async ({ flags, args, io }) => {
    const task = namedTask(args[1], flags.task);
    const start = startPosition(flags);
    const client = createCommandClient({ flags, io });
    const key = await findJob(client, requireJobId(args));
    const [job, allocs] = await withErrorPrefix('Error querying job: ', () =>
      Promise.all([client.get('/v1/job/{id}', key), client.get('/v1/job/{id}/allocations', key)]),
    );
    const select = createSelector(job, allocs, { ...flags, ...(task !== undefined && { task }) });
    return showLogs(
      client,
      { flags, io },
      {
        start,
        initial: select(allocs),
        ifEmpty: `No current allocation of job ${goQuote(key.id)} has started ${task === undefined ? 'a task' : `task ${goQuote(task)}`}`,
        async *watch(options) {
          for await (const latest of client.watch('/v1/job/{id}/allocations', key, options)) yield select(latest);
        },
      },
    );
  },
});

/** Returns a function that selects the logs to show. @throws an `Error` if the job lacks the group or the task */
function createSelector(job: Job, initial: Allocs, flags: FlagValues<typeof FLAGS>): (allocs: Allocs) => Sources {
  const { group, task } = flags;
  const tasks = new Set(selectGroups(job, group).flatMap(({ Tasks }) => (Tasks ?? []).map(({ Name }) => Name)));
  if (task !== undefined && !tasks.has(task)) {
    const owner = group === undefined ? `Job ${goQuote(job.ID)}` : `Group ${goQuote(group)}`;
    throw new Error(`${owner} has no task ${goQuote(task)}. Its tasks: ${[...tasks].join(', ')}`);
  }
  const ofGroup = (allocs: Allocs): Allocs => allocs.filter(({ TaskGroup }) => (group ?? TaskGroup) === TaskGroup);
  const hidden = formerAllocs(flags.all === true ? [] : ofGroup(initial));
  return (allocs) =>
    logSources(
      ofGroup(allocs).filter(({ ID }) => !hidden.has(ID)),
      { task, types: logTypes(flags), nameOf: ({ ID }, name) => `${ID.slice(0, 8)} ${name}` },
    );
}
