import type { AllocationListStub } from '@steppe/api';
import { reasonNotToRestart } from '@steppe/api/internal';
import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatTime } from '../format/time.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { AllocRestarter, hasTask } from './alloc-restart.js';
import { findJob, requireJobId } from './job-lookup.js';
import { RESTART_FLAGS, restartOptions, type RestartOptions } from './restart-options.js';
import { RestartRun } from './restart-run.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...RESTART_FLAGS,
  verbose: { kind: 'bool', usage: 'show IDs in full, and the allocations that are skipped' },
} as const satisfies FlagTable;

export const jobRestart = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Restarts the running allocations of a job, one at a time or in batches. A batch that restarts in place must be healthy again before the next begins. Does not create a new version, and aborts if a deployment is active.',
  run: async ({ flags, args, io }) => {
    const id = requireJobId(args);
    const options = restartOptions(flags, io);
    const isVerbose = flags.verbose === true;
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, id);
    const [{ Type }, all] = await withErrorPrefix('Error querying job: ', () =>
      Promise.all([client.get('/v1/job/{id}', job), client.get('/v1/job/{id}/allocations', { ...job, all: true })]),
    );
    if (options.isRescheduling && Type === 'sysbatch') {
      throw new Error('Jobs of type "sysbatch" are not allowed to be rescheduled.');
    }
    const log = (line: string): void => io.writeOut(`    ${formatTime(Date.now() * 1e6)}: ${line}\n`);
    // The same order as in `job status`.
    const newestFirst = all.toSorted((a, b) => (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0));
    const allocs = newestFirst.filter((alloc) => {
      const reason = reasonToSkip(alloc, options);
      if (reason !== undefined && isVerbose) log(`Skipping allocation ${goQuote(alloc.ID)}: ${reason}`);
      return reason === undefined;
    });
    if (allocs.length === 0) {
      io.writeOut('No allocations to restart\n');
      return 0;
    }
    const code = await untilInterrupted(io, (signal) => {
      const restarter = new AllocRestarter(client, { job, jobType: Type, options, isVerbose, signal, log });
      return new RestartRun({ client, io, job, restarter, options, isVerbose, signal }).restart(allocs);
    });
    return code ?? interrupted(io);
  },
});

/** Why an allocation is not restarted; `undefined` if it is. */
function reasonToSkip(alloc: AllocationListStub, { groups, tasks }: RestartOptions): string | undefined {
  const { TaskGroup } = alloc;
  const reason = reasonNotToRestart(alloc);
  if (reason !== undefined) return reason;
  if (groups.length > 0 && !groups.includes(TaskGroup)) return `it belongs to the group ${goQuote(TaskGroup)}`;
  return tasks.length > 0 && !tasks.some((task) => hasTask(alloc, task)) ? 'it has no such task' : undefined;
}

function interrupted(io: CliIo): number {
  io.writeOut(`==> ${formatTime(Date.now() * 1e6)}: Job restart canceled\n`);
  return 1;
}
