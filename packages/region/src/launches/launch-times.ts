import type { Job } from '@steppe/domain';
import { encodeLaunch, nextLaunch } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS, type StateReader, type StateTransaction } from '@steppe/state';
import { jobKey, jobVersionKey, PERIODIC_LAUNCHES, type PeriodicLaunchRow } from '@steppe/state/internal';
import { beginPeriod, firstOpenLaunch, positionAt, type Position } from './schedule-position.js';

/** Whether a job is launched on a schedule. A parameterized job never is, but its dispatched children can be. */
export const isScheduled = ({ periodic, parameterized, dispatched }: Job): boolean =>
  periodic !== undefined && (parameterized === undefined || dispatched);

/** Starts the schedule of a periodic job at the submit time of this version. */
export function beginSchedule(tx: StateTransaction, job: Job): void {
  if (!isScheduled(job)) return;
  const { namespace, id, submitTimeMs } = job;
  const row = tx.get(PERIODIC_LAUNCHES, jobKey(job));
  const last = row === undefined ? { sinceMs: submitTimeMs, launchMs: submitTimeMs } : positionAt(row, submitTimeMs);
  const position = last.launchMs >= submitTimeMs ? last : beginPeriod(last, submitTimeMs);
  tx.put(PERIODIC_LAUNCHES, { namespace, id, ...position });
}

/** The launch that the leader makes next, which is in the past if it is overdue; `undefined` if there is none. */
export function pendingLaunchMs(reader: StateReader, job: Job, nowMs: number): number | undefined {
  const row = reader.get(PERIODIC_LAUNCHES, jobKey(job));
  return row && dueTime(reader, row, positionAt(row, nowMs));
}

/** The next launch of a job after a given time, as the API shows it; `null` if there is none. */
export function encodeNextLaunch(job: Job, afterMs: number): string | null {
  const { periodic } = job;
  if (periodic === undefined || !isScheduled(job)) return null;
  const launchMs = nextLaunch(periodic, afterMs);
  return launchMs === undefined ? null : encodeLaunch(periodic, launchMs);
}

/** Caches due times as long as their rows exist: every new version of a job replaces the row. */
const dueTimes = new WeakMap<Position, { readonly dueMs: number | undefined }>();

/** When a periodic job is due, Unix milliseconds; `undefined` if it is stopped or held, or has no further launch. */
export function dueTime(reader: StateReader, row: PeriodicLaunchRow, position: Position = row): number | undefined {
  const cached = dueTimes.get(position);
  if (cached !== undefined) return cached.dueMs;
  const current = reader.get(JOBS, jobKey(row));
  if (current?.imported !== undefined) return undefined;
  const job = current && reader.get(JOB_VERSIONS, jobVersionKey(row, current.version));
  const periodic = job !== undefined && !job.stop && isScheduled(job) ? job.periodic : undefined;
  const dueMs = periodic && firstOpenLaunch(position, (afterMs) => nextLaunch(periodic, afterMs));
  dueTimes.set(position, { dueMs });
  return dueMs;
}
