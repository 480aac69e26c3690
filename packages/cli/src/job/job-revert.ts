import type { ApiClient } from '@steppe/api';
import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { findJob, type JobKey } from './job-lookup.js';
import { jobVersions } from './job-versions.js';
import { printWarnings } from './job-warnings.js';
import { lastStableVersion } from './revert-target.js';

export const jobRevert = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...MONITOR_FLAGS,
    'revert-values': { kind: 'bool', usage: 'allow the revert to change values that `steppe deploy` has stored' },
  },
  takes: '<job> [<version or tag>]',
  help: 'Reverts a job to an earlier version, by default to the last stable one that differs from the current one. An integer selects a version; anything else selects a tag.',
  run: async ({ flags, args, io }) => {
    const [id, wanted] = args;
    if (id === undefined) throw new UsageError('This command takes one or two arguments: <job> [<version or tag>]');
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, id);
    const choice = flags['revert-values'] === true ? { RevertValues: true } : {};
    const written = await (wanted === undefined
      ? revertToStable(client, job, choice, io)
      : revertTo(client, job, choice, wanted));
    printWarnings(written, io);
    return reportEvaluation(client, written, { flags, io, namespace: job.namespace, isDeploying: true });
  },
});

interface Choice {
  readonly RevertValues?: boolean;
}

async function revertToStable(client: ApiClient, job: JobKey, choice: Choice, io: CliIo) {
  const { version, currentVersion, explanation } = lastStableVersion(await jobVersions(client, job));
  // The version is enforced, because a colleague or an auto-revert may extend the history at any time.
  const request = { JobID: job.id, JobVersion: version, EnforcePriorVersion: currentVersion, ...choice };
  const written = await withErrorPrefix(`Error reverting from version ${currentVersion} to ${version}: `, () =>
    client.put('/v1/job/{id}/revert', job, request),
  );
  io.writeOut(`${explanation.join('\n')}\n`);
  return written;
}

async function revertTo(client: ApiClient, job: JobKey, choice: Choice, wanted: string) {
  const version = /^\d+$/.test(wanted) ? Number(wanted) : await findVersionWithTag(client, job, wanted);
  return withErrorPrefix('Error retrieving job versions: ', () =>
    client.put('/v1/job/{id}/revert', job, { JobID: job.id, JobVersion: version, ...choice }),
  );
}

async function findVersionWithTag(client: ApiClient, job: JobKey, tag: string): Promise<number> {
  const versions = await jobVersions(client, job);
  const tagged = versions.find(({ VersionTag }) => VersionTag?.Name === tag);
  if (tagged !== undefined) return tagged.Version;
  throw new Error(`Error retrieving job versions: version tag ${tag} not found for job ${job.id}`);
}
