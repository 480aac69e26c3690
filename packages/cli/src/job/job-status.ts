import type { ApiClient, JobHealth } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { section } from '../format/section.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { jobPage, openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { fetchChildJobs, isParent, nextLaunchText, parentJobDetails } from './child-jobs.js';
import { jobBasics, jobDetails } from './job-details.js';
import { buildChildFailureSection, buildJobFailureSections } from './job-failures.js';
import { findJob } from './job-lookup.js';
import { jobTable } from './job-table.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  ...UI_FLAG,
  short: { kind: 'bool', usage: 'for a single job: show only the job itself' },
  evals: { kind: 'bool', usage: 'for a single job: also show its evaluations' },
  'all-allocs': { kind: 'bool', usage: 'for a single job: include allocations of earlier jobs with the same name' },
  verbose: { kind: 'bool', usage: 'show all details and full IDs' },
} as const satisfies FlagTable;

const NEEDS_ATTENTION = ['degraded', 'failing', 'blocked'];
const MAX_LISTED = 20;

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
    const health = job.Periodic ? await fetchHealth(client, found) : undefined;
    io.writeOut(`${jobBasics(job, nextLaunchText(job, nowMs, health))}\n`);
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
  const health = await fetchHealth(client, found);
  io.writeOut(`${jobBasics(job, nextLaunchText(job, nowMs, health), health && healthText(health))}\n\n${details}\n`);
}

/** Reads the health of a job. The result is `undefined` if the agent does not report health, as with Nomad. */
async function fetchHealth(
  client: ApiClient,
  job: { readonly id: string; readonly namespace?: string },
): Promise<JobHealth | undefined> {
  const health = await client.get('/v1/job/{id}/health', job).catch(() => undefined);
  // Nomad reads "ID/health" as a job's ID, and returns that job if it exists.
  return health?.Reason === undefined ? undefined : health;
}

const healthText = ({ Status, Reason }: JobHealth): string =>
  oneLine(Status === 'deploying' || NEEDS_ATTENTION.includes(Status) ? `${Status}: ${Reason}` : Status);

/** A section to follow the list of jobs; empty if no job needs attention, or if the agent cannot tell. */
async function buildAttentionSection(
  client: ApiClient,
  { withNamespace }: { readonly withNamespace: boolean },
): Promise<string> {
  const query = { status: NEEDS_ATTENTION.join(), filter: 'ParentID == ""', per_page: MAX_LISTED + 1 };
  const jobs = await client.get('/v1/jobs/health', query).catch(() => []);
  if (jobs.length === 0) return '';
  const table = formatColumns([
    ['ID', ...(withNamespace ? ['Namespace'] : []), 'Health', 'Reason'],
    ...jobs
      .slice(0, MAX_LISTED)
      .map(({ ID, Namespace, Status, Reason }) => [ID, ...(withNamespace ? [Namespace] : []), Status, Reason]),
  ]);
  return `\n${section(jobs.length > MAX_LISTED ? `Need Attention (first ${MAX_LISTED})` : 'Need Attention', table)}\n`;
}
