import type { ApiClient, JobRegisterResponse } from '@steppe/api';
import { isRefusal } from '@steppe/api/internal';
import type { JobDocument } from '@steppe/domain';
import { encodeJson, errorMessage, type FlagTable, type FlagValues } from '@steppe/values';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { CLIENT_FLAGS, connectionOf, defineCommand, UsageError } from '../shared/command.js';
import { jobPage, openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { withNextLaunch } from './child-jobs.js';
import { clientForJob, scopeOfJob } from './job-client.js';
import { JOB_FILE_FLAGS, readJob, type JobSource } from './job-input.js';
import { printWarnings } from './job-warnings.js';
import { packLocalArtifacts } from './local-artifacts.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  ...JOB_FILE_FLAGS,
  'check-index': {
    kind: 'int',
    usage: 'register only if the job has this modify index, with 0 only if it does not exist',
  },
  output: { kind: 'bool', usage: 'print the job as JSON, without registering it or uploading its files' },
  'eval-priority': { kind: 'int', usage: 'priority of the evaluation; default the job’s' },
  'preserve-counts': { kind: 'bool', usage: 'keep the current counts of the groups' },
  'preserve-resources': { kind: 'bool', usage: 'keep the current resources of the tasks' },
  'policy-override': { kind: 'bool', usage: 'no effect' },
  'consul-namespace': { kind: 'string', usage: 'Consul namespace of the job; Steppe supports only default' },
  ...UI_FLAG,
} as const satisfies FlagTable;

export const jobRun = defineCommand({
  flags: FLAGS,
  takes: '<file, or ->',
  help: 'Registers or updates a job from an HCL, JSON or TypeScript file, uploads its local artifacts, and monitors its evaluation and deployment. The region and namespace of the job take precedence over flags and environment. Exit code 1 if the deployment has failed, 2 if some allocations could not be placed.',
  run: async ({ flags, args, io }) => {
    const { job: read, submission, uploads } = await packLocalArtifacts(await readJob({ flags, args, io }), io);
    const consulNamespace = flags['consul-namespace'];
    const job = consulNamespace === undefined ? read : { ...read, ConsulNamespace: consulNamespace };
    if (flags.output === true) {
      if (uploads.length > 0)
        io.writeError('Nothing was uploaded: the printed job runs only where its files already are.\n');
      io.writeOut(encodeJson({ Job: job }, { pretty: true }));
      return 0;
    }
    const client = clientForJob(job, { flags, io });
    if (uploads.length > 0) await (await import('../upload/print-uploads.js')).sendAndPrint(client, uploads, io);
    const written = await register(client, { job, submission }, flags);
    printWarnings(written, io);
    const place = scopeOfJob(job, { flags, io });
    const namespace = connectionOf(place).namespace || 'default';
    await openUiIfRequested(place, 'jobs', jobPage({ id: job.ID, namespace }));
    const success = withNextLaunch('Job registration successful', job);
    return reportEvaluation(client, written, { flags, io, success, isDeploying: true });
  },
});

async function register(
  client: ApiClient,
  { job, submission }: Pick<JobSource, 'submission'> & { readonly job: JobDocument },
  flags: FlagValues<typeof FLAGS>,
): Promise<JobRegisterResponse> {
  const index = flags['check-index'];
  if (index !== undefined && index < 0) throw new UsageError(`-check-index must not be negative, got ${index}`);
  const request = {
    Job: job,
    Submission: submission,
    ...(index === undefined ? {} : { EnforceIndex: true, JobModifyIndex: index }),
    PolicyOverride: flags['policy-override'] === true,
    PreserveCounts: flags['preserve-counts'] === true,
    PreserveResources: flags['preserve-resources'] === true,
    EvalPriority: flags['eval-priority'] ?? 0,
  };
  try {
    return await client.put('/v1/jobs', {}, request);
  } catch (error) {
    const conflict = isRefusal(error, 'JOB_INDEX_ENFORCED')
      ? /Enforcing job modify index .*/.exec(error.body)?.[0]
      : undefined;
    const problem =
      conflict === undefined ? `Error submitting job: ${errorMessage(error)}` : `${conflict}\nJob not updated`;
    throw new Error(problem, { cause: error });
  }
}
