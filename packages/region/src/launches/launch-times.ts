import { encodeLaunch, nextLaunch, type Job } from '@steppe/domain';
import {
  JOB_VERSIONS,
  jobKey,
  JOBS,
  jobVersionKey,
  PERIODIC_LAUNCHES,
  type PeriodicLaunchRow,
  type StateReader,
  type StateTransaction,
} from '@steppe/state';

/** Whether a job is launched on a schedule. A parameterized job never is, but its dispatched children can be. */
export const isScheduled = ({ periodic, parameterized, dispatched }: Job): boolean =>
  periodic !== undefined && (parameterized === undefined || dispatched);

/** A last launch further in the future than this is attributed to a wrong clock, and ignored. */
const MAX_AHEAD_MS = 3_600_000;

/** Starts the schedule of a periodic job at the submit time of this version. */
export function beginSchedule(tx: StateTransaction, job: Job): void {
  if (!isScheduled(job)) return;
  const { namespace, id, submitTimeMs } = job;
  const lastMs = tx.get(PERIODIC_LAUNCHES, jobKey(job))?.launchMs ?? 0;
  // Avoids repeating launches after the clock was set back.
  const isAhead = lastMs > submitTimeMs && lastMs - submitTimeMs <= MAX_AHEAD_MS;
  tx.put(PERIODIC_LAUNCHES, { namespace, id, launchMs: isAhead ? lastMs : submitTimeMs });
}

/** The next launch of a job after a given time, as the API shows it; `null` if there is none. */
export function encodeNextLaunch(job: Job, afterMs: number): string | null {
  const { periodic } = job;
  if (periodic === undefined || !isScheduled(job)) return null;
  const launchMs = nextLaunch(periodic, afterMs);
  return launchMs === undefined ? null : encodeLaunch(periodic, launchMs);
}

/** Caches due times as long as their rows exist: every new version of a job replaces the row. */
const dueTimes = new WeakMap<PeriodicLaunchRow, { readonly dueMs: number | undefined }>();

/** When a periodic job is due, Unix milliseconds; `undefined` if it is stopped or held, or has no further launch. */
export function dueTime(reader: StateReader, row: PeriodicLaunchRow): number | undefined {
  const cached = dueTimes.get(row);
  if (cached !== undefined) return cached.dueMs;
  const current = reader.get(JOBS, jobKey(row));
  if (current?.imported !== undefined) return undefined;
  const job = current && reader.get(JOB_VERSIONS, jobVersionKey(row, current.version));
  const isTracked = job?.periodic !== undefined && !job.stop && isScheduled(job);
  const dueMs = isTracked ? nextLaunch(job.periodic, row.launchMs) : undefined;
  dueTimes.set(row, { dueMs });
  return dueMs;
}
