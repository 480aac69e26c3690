import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { displayId } from '../format/cells.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { findJob, requireJobId } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  'force-reschedule': {
    kind: 'bool',
    usage: 'reschedule failed allocations even if their reschedule policy does not allow it yet',
  },
} as const satisfies FlagTable;

export const jobEval = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Forces an evaluation of a job.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args));
    const written = await withErrorPrefix('Error evaluating job: ', () =>
      client.put('/v1/job/{id}/evaluate', job, {
        JobID: job.id,
        EvalOptions: { ForceReschedule: flags['force-reschedule'] === true },
      }),
    );
    if (flags.detach === true) {
      io.writeOut(`Created eval ID: ${goQuote(displayId(written.EvalID, flags.verbose === true))}\n`);
      return 0;
    }
    return reportEvaluation(client, written, { flags, io, namespace: job.namespace });
  },
});
