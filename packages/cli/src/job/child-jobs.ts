import type { ApiClient, Job, JobHealth, JobListStub, JobSummary } from '@steppe/api';
import type { JobDocument } from '@steppe/domain';
import { encodeLaunch, nextLaunch, PERIODIC_WIRE } from '@steppe/domain/internal';
import { orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatUpcoming } from '../format/time.js';

/** A launch takes a moment, and clocks differ. */
const OVERDUE_MS = 5_000;

/** Whether a job runs only when it is dispatched. */
export const isParameterized = ({
  ParameterizedJob,
  Dispatched,
}: Pick<Job, 'ParameterizedJob' | 'Dispatched'>): boolean => Boolean(ParameterizedJob) && !Dispatched;

/** Whether a job is periodic or parameterized, and so only has child jobs. */
export const isParent = (job: Job): boolean => (job.Periodic ?? null) !== null || isParameterized(job);

/** The next launch time of a periodic job; `undefined` if never. */
function nextLaunchOf(periodic: object, nowMs: number): string | undefined {
  const launches = PERIODIC_WIRE.decode(periodic, 'Periodic');
  const next = nextLaunch(launches, nowMs);
  return next === undefined ? undefined : formatUpcoming(encodeLaunch(launches, next), nowMs);
}

/** Appends the next launch time to a message if the job is periodic. */
export function withNextLaunch(message: string, job: JobDocument | Job): string {
  const { Periodic = null, ParameterizedJob = null } = job;
  const isScheduled = typeof Periodic === 'object' && Periodic !== null && ParameterizedJob === null;
  const launch = isScheduled ? nextLaunchOf(Periodic, Date.now()) : undefined;
  return launch === undefined ? message : `${message}\nApproximate next launch time: ${launch}`;
}

/** The next launch time for display; `undefined` unless the job is periodic. */
export function nextLaunchText(job: Job, nowMs: number, health: JobHealth | undefined): string | undefined {
  const { Periodic, Stop } = job;
  if (!Periodic || isParameterized(job)) return undefined;
  if (Stop) return 'none (job stopped)';
  // Only the servers know which launches have been made.
  const { NextLaunch: next, Status } = health ?? {};
  if (next === undefined) return Status === 'stopped' ? 'none' : (nextLaunchOf(Periodic, nowMs) ?? 'none');
  return nowMs - Date.parse(next) > OVERDUE_MS ? `${next} (overdue)` : formatUpcoming(next, nowMs);
}

/** The direct children of a periodic or parameterized job. */
export async function fetchChildJobs(client: ApiClient, job: Job): Promise<readonly JobListStub[]> {
  const prefix = `${job.ID}/${isParameterized(job) ? 'dispatch' : 'periodic'}-`;
  const jobs = await client.get('/v1/jobs', { prefix, namespace: job.Namespace });
  // The prefix also matches grandchildren.
  return jobs.filter(({ ParentID }) => ParentID === job.ID);
}

/** Sections about a periodic or parameterized job. @param failures - the section about its children's failures, or empty */
export function parentJobDetails(
  job: Job,
  summary: JobSummary,
  launched: readonly JobListStub[],
  failures: string,
): string {
  const counts = childrenTable(summary);
  const causes = failures === '' ? [] : [failures];
  if (!isParameterized(job)) {
    return [
      section('Children Job Summary', counts),
      ...causes,
      launched.length === 0
        ? 'No instances of periodic job found'
        : section('Previously Launched Jobs', launchedTable(launched)),
    ].join('\n\n');
  }
  const { Payload = '', MetaRequired, MetaOptional } = job.ParameterizedJob ?? {};
  const parameters = formatKeyValues([
    ['Payload', Payload],
    ['Required Metadata', orNone((MetaRequired ?? []).join(', '))],
    ['Optional Metadata', orNone((MetaOptional ?? []).join(', '))],
  ]);
  return [
    section('Parameterized Job', parameters),
    section('Parameterized Job Summary', counts),
    ...causes,
    launched.length === 0
      ? 'No dispatched instances of parameterized job found'
      : section('Dispatched Jobs', launchedTable(launched)),
  ].join('\n\n');
}

const childrenTable = ({ Children }: JobSummary): string => {
  const { Pending = 0, Running = 0, Dead = 0 } = Children ?? {};
  return formatColumns([['Pending', 'Running', 'Dead'], [Pending, Running, Dead].map(String)]);
};

const launchedTable = (jobs: readonly JobListStub[]): string =>
  formatColumns([['ID', 'Status'], ...jobs.map(({ ID, Status }) => [ID, Status])]);
