import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { explained } from '../shared/error-prefix.js';
import { demandJobId, findJob } from './job-lookup.js';
import { MONITOR_FLAGS, tellOfEvaluation } from '../eval/report-evaluation.js';

export const jobPeriodicForce = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
  takes: '<job>',
  help: 'Launches a periodic job now, even if an earlier launch is still running.',
  run: async ({ flags, args, io }) => {
    const client = clientOf({ flags, io });
    const job = await findJob(client, demandJobId(args), {
      what: 'periodic job',
      isMeant: ({ Periodic }) => Periodic === true,
    });
    const written = await explained('Error forcing periodic job: ', () =>
      client.put('/v1/job/{id}/periodic/force', job),
    );
    return tellOfEvaluation(client, written, {
      flags,
      io,
      namespace: job.namespace,
      success: 'Force periodic successful',
    });
  },
});
