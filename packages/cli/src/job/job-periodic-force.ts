import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { explained } from '../shared/error-prefix.js';
import { demandJobId, findJob } from './job-lookup.js';
import { MONITOR_FLAGS, tellOfEvaluation } from '../eval/report-evaluation.js';
import type { JobWrittenWire } from './job-wire.js';

export const jobPeriodicForce = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
  takes: '<job>',
  help: 'Launches a periodic job now, even if an earlier launch is still running.',
  run: async ({ flags, args, io }) => {
    const client = clientOf({ flags, io });
    const { path, query } = await findJob(client, demandJobId(args), {
      what: 'periodic job',
      isMeant: ({ Periodic }) => Periodic === true,
    });
    const written = (await explained('Error forcing periodic job: ', () =>
      client.put(`${path}/periodic/force`, query),
    )) as JobWrittenWire;
    return tellOfEvaluation(client, written, {
      flags,
      io,
      namespace: query.namespace,
      success: 'Force periodic successful',
    });
  },
});
