import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { findJob, requireJobId } from './job-lookup.js';

export const jobPeriodicForce = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
  takes: '<job>',
  help: 'Launches a periodic job now, even if an earlier launch is still running.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args), {
      what: 'periodic job',
      matches: ({ Periodic }) => Periodic,
    });
    const written = await withErrorPrefix('Error forcing periodic job: ', () =>
      client.put('/v1/job/{id}/periodic/force', job),
    );
    return reportEvaluation(client, written, {
      flags,
      io,
      namespace: job.namespace,
      success: 'Force periodic successful',
    });
  },
});
