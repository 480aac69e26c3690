import type { AllocationListStub } from '@steppe/api';
import { goQuote } from '@steppe/domain';
import type { FlagTable } from '@steppe/config';
import { shownId } from '../format/cells.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { formatMoment } from '../format/time.js';
import { explained } from '../shared/error-prefix.js';
import { AllocRestarter, hasTask } from './alloc-restart.js';
import { demandJobId, findJob } from './job-lookup.js';
import type { RestartOptions } from './restart-options.js';
import { RESTART_FLAGS, restartOptions } from './restart-options.js';
import { RestartRun } from './restart-run.js';
import { untilInterrupted } from '../shared/until-interrupted.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...RESTART_FLAGS,
  verbose: { kind: 'bool', usage: 'show ids in full, and the allocations that are skipped' },
} as const satisfies FlagTable;

export const jobRestart = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Restarts the running allocations of a job, one after the other or in batches. Makes no new version, and ends if a deployment begins.',
  run: async ({ flags, args, io }) => {
    const id = demandJobId(args);
    const options = restartOptions(flags, io);
    const isVerbose = flags.verbose === true;
    const client = clientOf({ flags, io });
    const job = await findJob(client, id);
    const [{ Type }, all] = await explained('Error querying job: ', () =>
      Promise.all([client.get('/v1/job/{id}', job), client.get('/v1/job/{id}/allocations', { ...job, all: true })]),
    );
    if (options.isRescheduling && Type === 'sysbatch') {
      throw new Error('Jobs of type "sysbatch" are not allowed to be rescheduled.');
    }
    const tell = (line: string): void => io.writeOut(`    ${formatMoment(Date.now() * 1e6)}: ${line}\n`);
    // In the order of tables.
    const newestFirst = all.toSorted((a, b) => (b.CreateIndex ?? 0) - (a.CreateIndex ?? 0));
    const allocs = newestFirst.filter((alloc) => {
      const reason = reasonToSkip(alloc, options);
      if (reason !== undefined && isVerbose) tell(`Skipping allocation ${goQuote(alloc.ID)}: ${reason}`);
      return reason === undefined;
    });
    if (allocs.length === 0) {
      io.writeOut('No allocations to restart\n');
      return 0;
    }
    const code = await untilInterrupted(io, (signal) => {
      const restarter = new AllocRestarter(client, { job, jobType: Type, options, isVerbose, signal, tell });
      return new RestartRun({ client, io, job, restarter, options, isVerbose, signal }).restart(allocs);
    });
    return code ?? interrupted(io);
  },
});

/** Why an allocation is not restarted; `undefined` if it is. */
function reasonToSkip(alloc: AllocationListStub, { groups, tasks }: RestartOptions): string | undefined {
  const { ClientStatus, DesiredStatus, NextAllocation = '', TaskGroup } = alloc;
  if (DesiredStatus !== 'run') return 'it has been told to stop';
  if (ClientStatus !== 'running') return `its status is ${goQuote(ClientStatus)}`;
  if (NextAllocation !== '') return `it has been replaced by ${goQuote(shownId(NextAllocation, true))}`;
  if (groups.length > 0 && !groups.includes(TaskGroup)) return `it belongs to the group ${goQuote(TaskGroup)}`;
  return tasks.length > 0 && !tasks.some((task) => hasTask(alloc, task)) ? 'it has no such task' : undefined;
}

function interrupted(io: CliIo): number {
  io.writeOut(`==> ${formatMoment(Date.now() * 1e6)}: Job restart canceled\n`);
  return 1;
}
