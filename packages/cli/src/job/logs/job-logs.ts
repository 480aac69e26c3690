import type { AllocationListStub, Job } from '@steppe/api';
import { keepWatching } from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { abortable, AbortScope } from '@steppe/runtime/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { namedTask } from '../../alloc/alloc-lookup.js';
import { startPosition, TAIL_FLAGS, type StartPosition } from '../../alloc/frame-copy.js';
import { wantsColour } from '../../format/level-colours.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../../shared/command.js';
import { untilInterrupted } from '../../shared/until-interrupted.js';
import { selectGroups } from '../job-groups.js';
import { findJob, requireJobId } from '../job-lookup.js';
import { LogChanges } from './log-changes.js';
import { createLogOutput } from './log-output.js';
import { LogRequests } from './log-requests.js';
import { formerAllocs, logSources, type LogSource } from './log-sources.js';
import { TaskLog } from './task-log.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...TAIL_FLAGS,
  f: { kind: 'bool', usage: 'follow the logs, and those of new allocations, until interrupted' },
  stdout: { kind: 'bool', usage: 'show only standard output' },
  stderr: { kind: 'bool', usage: 'show only standard error' },
  group: { kind: 'string', usage: 'show only this group' },
  task: { kind: 'string', usage: 'show only this task' },
  all: { kind: 'bool', usage: 'include allocations that were stopped or replaced' },
} as const satisfies FlagTable;

type Allocs = readonly AllocationListStub[];
type Sources = ReadonlyMap<string, LogSource>;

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
    const initial = select(allocs);
    if (initial.size === 0) {
      const problem = `No current allocation of job ${goQuote(key.id)} has started ${task === undefined ? 'a task' : `task ${goQuote(task)}`}`;
      if (flags.f !== true) throw new Error(problem);
      io.writeError(`==> ${problem}; waiting\n`);
    }
    const requests = new LogRequests(client);
    const clock = new SystemClock();
    const changes = new LogChanges(requests, clock);
    const show = async (scope: AbortScope): Promise<number> => {
      const { signal } = scope;
      const open = (source: LogSource, from: StartPosition | undefined): TaskLog =>
        new TaskLog(source, from, {
          requests,
          changes,
          clock,
          signal,
          output: createLogOutput(source, io, wantsColour(flags, io)),
        });
      if (flags.f !== true) {
        const results = await Promise.all([...initial.values()].map((source) => open(source, start).print()));
        return results.every(Boolean) ? 0 : 1;
      }
      const logs = new FollowedLogs(scope);
      logs.update(initial, (source) => open(source, start));
      const watching = keepWatching(
        (options) => client.watch('/v1/job/{id}/allocations', key, options),
        (latest) => logs.update(select(latest), (source) => open(source, undefined)),
        { say: (line) => io.writeError(`${line}\n`), signal },
      );
      try {
        await abortable(watching, signal);
      } finally {
        await logs.stop();
      }
      return 0;
    };
    const code = await untilInterrupted(io, (interrupted) => {
      const scope = new AbortScope({ signals: [interrupted] });
      return withErrorPrefix('Error reading logs: ', () => show(scope)).finally(() => scope.abort());
    });
    return code ?? 0;
  },
});

/** Returns a function that selects the logs to show. @throws an `Error` if the job lacks the group or the task */
function createSelector(job: Job, initial: Allocs, flags: FlagValues<typeof FLAGS>): (allocs: Allocs) => Sources {
  const { group, task, stdout, stderr } = flags;
  const tasks = new Set(selectGroups(job, group).flatMap(({ Tasks }) => (Tasks ?? []).map(({ Name }) => Name)));
  if (task !== undefined && !tasks.has(task)) {
    const owner = group === undefined ? `Job ${goQuote(job.ID)}` : `Group ${goQuote(group)}`;
    throw new Error(`${owner} has no task ${goQuote(task)}. Its tasks: ${[...tasks].join(', ')}`);
  }
  const types = (['stdout', 'stderr'] as const).filter((type) => flags[type] ?? (stdout !== true && stderr !== true));
  const ofGroup = (allocs: Allocs): Allocs => allocs.filter(({ TaskGroup }) => (group ?? TaskGroup) === TaskGroup);
  const hidden = formerAllocs(flags.all === true ? [] : ofGroup(initial));
  return (allocs) =>
    logSources(
      ofGroup(allocs).filter(({ ID }) => !hidden.has(ID)),
      { task, types },
    );
}

/** Follows each log for as long as the servers list its allocation. The first error aborts the scope. */
class FollowedLogs {
  readonly #scope: AbortScope;
  readonly #logs = new Map<string, { readonly log: TaskLog; readonly done: Promise<void> }>();

  constructor(scope: AbortScope) {
    this.#scope = scope;
  }

  update(sources: Sources, open: (source: LogSource) => TaskLog): void {
    for (const [key, { log }] of this.#logs) log.update(sources.get(key));
    for (const [key, source] of sources) {
      if (this.#logs.has(key)) continue;
      const log = open(source);
      const done = log.follow().then(
        () => void this.#logs.delete(key),
        (error: unknown) => this.#scope.abort(error),
      );
      this.#logs.set(key, { log, done });
    }
  }

  /** Resolves when unfinished lines have been printed. */
  async stop(): Promise<void> {
    this.#scope.abort();
    await Promise.all([...this.#logs.values()].map(({ done }) => done));
  }
}
