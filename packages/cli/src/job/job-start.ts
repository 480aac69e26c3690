import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { withNextLaunch } from './child-jobs.js';
import { findJob, requireJobId, type JobKey } from './job-lookup.js';

export const jobStart = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
  takes: '<job>',
  help: 'Starts the latest version of a stopped job. `steppe start <job>` does the same.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const found = await findJob(client, requireJobId(args));
    const job = await withErrorPrefix('Error querying job: ', () => client.get('/v1/job/{id}', found));
    if (!job.Stop) throw new Error(`Job ${goQuote(found.id)} has not been stopped`);
    const written = await withErrorPrefix('Error starting job: ', async () => {
      const request = {
        Job: { ...job, Stop: false },
        Submission: await fetchSubmission(client, found, job.Version),
        // Guards against concurrent changes.
        EnforceIndex: true,
        JobModifyIndex: job.JobModifyIndex,
      };
      return await client.put('/v1/jobs', { namespace: found.namespace }, request);
    });
    const success = withNextLaunch('Job start successful', job);
    return reportEvaluation(client, written, {
      flags,
      io,
      namespace: found.namespace,
      success,
      isDeploying: true,
    });
  },
});

/** The file from which a version was registered; `null` if the servers do not have it. */
async function fetchSubmission(client: ApiClient, job: JobKey, version: number) {
  try {
    return await client.get('/v1/job/{id}/submission', { ...job, version });
  } catch (error) {
    if (error instanceof UnexpectedResponse && error.status === 404) return null;
    throw error;
  }
}
