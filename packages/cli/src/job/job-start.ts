import type { ApiClient } from '@steppe/api';
import { UnexpectedResponse } from '@steppe/api';
import { goQuote } from '@steppe/domain';
import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { explained } from '../shared/error-prefix.js';
import { withFirstLaunch } from './child-jobs.js';
import type { JobKey } from './job-lookup.js';
import { demandJobId, findJob } from './job-lookup.js';
import { MONITOR_FLAGS, tellOfEvaluation } from '../eval/report-evaluation.js';

export const jobStart = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
  takes: '<job>',
  help: 'Starts a stopped job again, with its last version.',
  run: async ({ flags, args, io }) => {
    const client = clientOf({ flags, io });
    const found = await findJob(client, demandJobId(args));
    const job = await explained('Error querying job: ', () => client.get('/v1/job/{id}', found));
    if (!job.Stop) throw new Error(`Job ${goQuote(found.id)} has not been stopped`);
    const written = await explained('Error starting job: ', async () => {
      const request = {
        Job: { ...job, Stop: false },
        Submission: await submissionOf(client, found, job.Version),
        // Somebody else may start or change the job at the same time.
        EnforceIndex: true,
        JobModifyIndex: job.JobModifyIndex,
      };
      return await client.put('/v1/jobs', { namespace: found.namespace }, request);
    });
    const success = withFirstLaunch('Job start successful', job);
    return tellOfEvaluation(client, written, {
      flags,
      io,
      namespace: found.namespace,
      success,
      isDeploying: true,
    });
  },
});

/** The file from which a version was registered; `null` if the servers do not have it. */
async function submissionOf(client: ApiClient, job: JobKey, version: number) {
  try {
    return await client.get('/v1/job/{id}/submission', { ...job, version });
  } catch (error) {
    if (error instanceof UnexpectedResponse && error.status === 404) return null;
    throw error;
  }
}
