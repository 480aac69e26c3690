import { goQuote } from '@steppe/values';
import { createCommandClient, defineCommand } from '../shared/command.js';
import { promote, PROMOTION_FLAGS } from '../deployment/deployment-change.js';
import { latestDeployment } from './job-deployments.js';
import { requireJobId, findJob } from './job-lookup.js';
import { reportEvaluation } from '../eval/report-evaluation.js';

export const jobPromote = defineCommand({
  flags: PROMOTION_FLAGS,
  takes: '<job>',
  help: 'Promotes the canaries of a job’s latest deployment, so that the other allocations are updated too.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, requireJobId(args));
    const deployment = await latestDeployment(client, job);
    if (deployment === null) throw new Error(`Job ${goQuote(job.id)} has no deployment to promote`);
    const what = `deployment ${goQuote(deployment.ID)} for job ${goQuote(job.id)}`;
    const written = await promote(client, deployment, { groups: flags.group, what });
    return reportEvaluation(client, written, { flags, io, namespace: job.namespace, isDeploying: true });
  },
});
