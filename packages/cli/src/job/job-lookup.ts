import type { ApiClient } from '@steppe/api';
import { UnexpectedResponse } from '@steppe/api';
import { errorMessage, goQuote } from '@steppe/domain';
import { UsageError } from '../shared/command.js';
import { jobTable } from './job-table.js';
import type { JobStubWire, JobWire } from './job-wire.js';

/** A job with its full id and the parameters to request it. */
export interface FoundJob {
  readonly id: string;
  /** `/v1/job/<id>`. */
  readonly path: string;
  /** The namespace of the job, which may differ from that of the flags. */
  readonly query: { readonly namespace: string };
  /** Whether the user gave the full id. */
  readonly isExact: boolean;
}

/** Selects some of the jobs that a prefix matches. */
interface Selection {
  /** The name of these jobs in messages. */
  readonly what: string;
  readonly isMeant: (job: JobStubWire) => boolean;
}

/** The job id or prefix, which is the only argument. @throws UsageError */
export function demandJobId(args: readonly string[]): string {
  const [id] = args;
  if (id === undefined) throw new UsageError('This command takes one argument: <job>');
  return id;
}

/** Finds a job by id or prefix. @throws an `Error` if there is no single match */
export async function findJob(
  client: ApiClient,
  id: string,
  { what, isMeant }: Selection = { what: 'job', isMeant: () => true },
): Promise<FoundJob> {
  const all = await candidates(client, id).catch((error: unknown) => {
    throw new Error(`Error querying job prefix ${goQuote(id)}: ${errorMessage(error)}`, { cause: error });
  });
  const jobs = all.filter(isMeant);
  const exact = jobs.filter(({ ID }) => ID === id);
  const found = exact.length > 0 ? exact : jobs;
  const [job] = found;
  if (job === undefined) throw new Error(`No ${what}(s) with prefix or ID ${goQuote(id)} found`);
  if (found.length > 1) {
    throw new Error(`Prefix matched multiple jobs\n\n${jobTable(found, { withNamespace: true })}`);
  }
  return {
    id: job.ID,
    path: `/v1/job/${encodeURIComponent(job.ID)}`,
    query: { namespace: job.Namespace },
    isExact: job.ID === id,
  };
}

async function candidates(client: ApiClient, prefix: string): Promise<readonly JobStubWire[]> {
  try {
    return (await client.get('/v1/jobs', { prefix, per_page: 20 })) as readonly JobStubWire[];
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
    // A token without `list-jobs` can still name a job by its full id.
    const job = (await client.get('/v1/job/{id}', { id: prefix })) as JobWire;
    const kinds = { Periodic: Boolean(job.Periodic), ParameterizedJob: Boolean(job.ParameterizedJob) };
    return [{ ...job, ...kinds }];
  }
}
