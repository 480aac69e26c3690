import type { ApiClient } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { jobBasics, jobDetails } from './job-details.js';
import { isParent, parentJobDetails, fetchChildJobs } from './child-jobs.js';
import { buildChildFailureSection, buildJobFailureSections } from './job-failures.js';
import { findJob } from './job-lookup.js';
import { buildAttentionSection, fetchHealthText } from './job-health.js';
import { jobTable } from './job-table.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { jobPage, openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  ...UI_FLAG,
  short: { kind: 'bool', usage: 'for a single job: show only the job itself' },
  evals: { kind: 'bool', usage: 'for a single job: also show its evaluations' },
  'all-allocs': { kind: 'bool', usage: 'for a single job: include allocations of earlier jobs with the same name' },
  verbose: { kind: 'bool', usage: 'show all details and full IDs' },
} as const satisfies FlagTable;
type Flags = FlagValues<typeof FLAGS>;

export const jobStatus = defineCommand({
  flags: FLAGS,
  takes: '[<job>]',
  help: 'Lists the jobs of a namespace, or shows the state of one job.',
  run: async ({ flags, args, io }) => {
    const [id] = args;
    const client = createCommandClient({ flags, io });
    await (id === undefined ? list(client, flags, io) : show(client, id, flags, io));
    return 0;
  },
});

async function list(client: ApiClient, flags: Flags, io: CliIo): Promise<void> {
  const jobs = await withErrorPrefix('Error querying jobs: ', () => client.get('/v1/jobs'));
  const table =
    jobs.length === 0 ? 'No running jobs\n' : `${jobTable(jobs, { withNamespace: flags.namespace === '*' })}\n`;
  io.writeOut(formatted(flags, jobs) ?? table);
  // Scripts parse the columns of the list, so only people get more.
  if (io.isTerminal && flags.json !== true && flags.t === undefined) {
    io.writeOut(await buildAttentionSection(client, { withNamespace: flags.namespace === '*' }));
  }
  await openUiIfRequested({ flags, io }, 'jobs');
}

async function show(client: ApiClient, id: string, flags: Flags, io: CliIo): Promise<void> {
  const found = await findJob(client, id);

  await openUiIfRequested({ flags, io }, 'jobs', jobPage(found));
  const read = <T>(request: Promise<T>): Promise<T> => withErrorPrefix('Error querying job: ', () => request);
  const job = await read(client.get('/v1/job/{id}', found));
  const nowMs = Date.now();
  if (flags.short === true && flags.json !== true && flags.t === undefined) {
    io.writeOut(`${jobBasics(job, nowMs)}\n`);
    return;
  }
  const [summary, allocs, evals, deployment, launched] = await Promise.all([
    read(client.get('/v1/job/{id}/summary', found)),
    read(client.get('/v1/job/{id}/allocations', { ...found, all: flags['all-allocs'] === true })),
    read(client.get('/v1/job/{id}/evaluations', found)),
    read(client.get('/v1/job/{id}/deployment', found)),
    isParent(job) ? withErrorPrefix('Error querying jobs: ', () => fetchChildJobs(client, job)) : [],
  ]);
  const other = formatted(flags, {
    ...job,
    Summary: summary.Summary,
    Allocations: allocs,
    Evaluations: evals,
    LatestDeployment: deployment,
  });
  if (other !== undefined) {
    io.writeOut(other);
    return;
  }
  const shown = { isVerbose: flags.verbose === true, withEvals: flags.evals === true, nowMs };
  const state = { job, summary, allocs, evals, deployment };
  const details = isParent(job)
    ? parentJobDetails(job, summary, launched, await buildChildFailureSection(client, job, launched, shown))
    : jobDetails({ ...state, failures: await buildJobFailureSections(client, state, shown) }, shown);
  io.writeOut(`${jobBasics(job, nowMs, await fetchHealthText(client, found))}\n\n${details}\n`);
}
