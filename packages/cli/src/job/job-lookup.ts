import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { errorMessage, goQuote } from '@steppe/values';
import { UsageError } from '../shared/command.js';
import { jobTable, type JobRow } from './job-table.js';

/** Identifies a job, in the form of request parameters. */
export interface JobKey {
  readonly id: string;
  /** May differ from the namespace of the flags. */
  readonly namespace: string;
}

/** Selects some of the jobs that a prefix matches. */
interface Selection {
  /** The name of these jobs in messages. */
  readonly what: string;
  readonly matches: (job: JobRow) => boolean;
}

/** The job ID or prefix, which is the only argument. @throws UsageError */
export function requireJobId(args: readonly string[]): string {
  const [id] = args;
  if (id === undefined) throw new UsageError('This command takes one argument: <job>');
  return id;
}

/** Finds a job by ID or prefix. @throws an `Error` if there is no single match */
export async function findJob(
  client: ApiClient,
  id: string,
  { what, matches }: Selection = { what: 'job', matches: () => true },
): Promise<JobKey> {
  const all = await fetchCandidates(client, id).catch((error: unknown) => {
    throw new Error(`Error querying job prefix ${goQuote(id)}: ${errorMessage(error)}`, { cause: error });
  });
  const jobs = all.filter(matches);
  const exact = jobs.filter(({ ID }) => ID === id);
  const found = exact.length > 0 ? exact : jobs;
  const [job] = found;
  if (job === undefined)
    throw new Error(`No ${what}(s) with prefix or ID ${goQuote(id)} found${await suggestNamespace(client, id)}`);
  if (found.length > 1) {
    throw new Error(`Prefix matched multiple jobs\n\n${jobTable(found, { withNamespace: true })}`);
  }
  return { id: job.ID, namespace: job.Namespace };
}

/** An app gets its namespace from package.json, so its users may never have passed the flag. */
async function suggestNamespace(client: ApiClient, id: string): Promise<string> {
  if (client.namespace !== 'default') return '';
  const jobs = await client.get('/v1/jobs', { namespace: '*', prefix: id, per_page: 20 }).catch(() => []);
  const other = jobs.find(({ ID, Namespace }) => ID === id && Namespace !== 'default');
  return other === undefined ? '' : `\nAnother namespace has that job: add -namespace=${other.Namespace}`;
}

async function fetchCandidates(client: ApiClient, prefix: string): Promise<readonly JobRow[]> {
  try {
    return await client.get('/v1/jobs', { prefix, per_page: 20 });
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
    // A token without `list-jobs` can still name a job by its full ID.
    const job = await client.get('/v1/job/{id}', { id: prefix });
    const kinds = { Periodic: Boolean(job.Periodic), ParameterizedJob: Boolean(job.ParameterizedJob) };
    return [{ ...job, ...kinds }];
  }
}
