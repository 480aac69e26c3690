import type { ApiClient, Deployment } from '@steppe/api';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { deploymentDetails, deploymentTable } from '../deployment/deployment-table.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { findJob, requireJobId, type JobKey } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  latest: { kind: 'bool', usage: 'show only the latest deployment, with its groups' },
  all: { kind: 'bool', usage: 'include deployments of earlier jobs with the same name' },
  verbose: { kind: 'bool', usage: 'show IDs in full' },
} as const satisfies FlagTable;

export const jobDeployments = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Lists the deployments of a job, newest first, or shows the latest one.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args));
    const isVerbose = flags.verbose === true;
    if (flags.latest === true) {
      const latest = await latestDeployment(client, job);
      const text = latest === null ? 'No deployment found' : deploymentDetails(latest, { isVerbose });
      io.writeOut(formatted(flags, latest) ?? `${text}\n`);
      return 0;
    }
    const deployments = await withErrorPrefix('Error retrieving deployments: ', async () => {
      const query = { ...job, all: flags.all === true };
      return await client.get('/v1/job/{id}/deployments', query);
    });
    io.writeOut(formatted(flags, deployments) ?? `${deploymentTable(deployments, { isVerbose })}\n`);
    return 0;
  },
});

/** `null` if the job has none. */
export const latestDeployment = (client: ApiClient, job: JobKey): Promise<Deployment | null> =>
  withErrorPrefix('Error retrieving deployments: ', () => client.get('/v1/job/{id}/deployment', job));
