import type { ApiClient, JobHealth } from '@steppe/api';
import { formatColumns } from '../format/columns.js';
import { oneLine } from '../format/control-characters.js';
import { section } from '../format/section.js';

const NEEDS_ATTENTION = ['degraded', 'failing', 'blocked'];
const MAX_LISTED = 20;

/** The health of a job with its reason; `undefined` if the agent cannot tell, as Nomad and earlier releases cannot. */
export async function fetchHealthText(
  client: ApiClient,
  job: { readonly id: string; readonly namespace?: string },
): Promise<string | undefined> {
  const health: Partial<JobHealth> = await client.get('/v1/job/{id}/health', job).catch(() => ({}));
  const { Status, Reason } = health;
  // Those agents take the path for the ID of a job, which may exist.
  if (Status === undefined || Reason === undefined) return undefined;
  return oneLine(Status === 'deploying' || NEEDS_ATTENTION.includes(Status) ? `${Status}: ${Reason}` : Status);
}

/** A section to follow the list of jobs; empty if no job needs attention, or if the agent cannot tell. */
export async function buildAttentionSection(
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
