import type { ApiClient } from '@steppe/api';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { findJob, type JobKey } from './job-lookup.js';
import { jobVersions } from './job-versions.js';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { printWarnings } from './job-warnings.js';

export const jobRevert = defineCommand({
  flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
  takes: '<job> <version or tag>',
  help: 'Reverts a job to an earlier version. An integer selects a version; anything else selects a tag.',
  run: async ({ flags, args, io }) => {
    const [id, wanted] = args;
    if (id === undefined || wanted === undefined) {
      throw new UsageError('This command takes two arguments: <job> <version or tag>');
    }
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, id);
    const version = /^\d+$/.test(wanted) ? Number(wanted) : await findVersionWithTag(client, job, wanted);
    const written = await withErrorPrefix('Error retrieving job versions: ', () =>
      client.put('/v1/job/{id}/revert', job, { JobID: job.id, JobVersion: version }),
    );
    printWarnings(written, io);
    return reportEvaluation(client, written, { flags, io, namespace: job.namespace, isDeploying: true });
  },
});

async function findVersionWithTag(client: ApiClient, job: JobKey, tag: string): Promise<number> {
  const versions = await jobVersions(client, job);
  const tagged = versions.find(({ VersionTag }) => VersionTag?.Name === tag);
  if (tagged !== undefined) return tagged.Version;
  throw new Error(`Error retrieving job versions: version tag ${tag} not found for job ${job.id}`);
}
