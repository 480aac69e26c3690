import { isAhead } from '@steppe/runtime/internal';
import type { PeriodicLaunchRow } from '@steppe/state/internal';

/** How far a schedule has been followed, and in which other periods. */
export type Position = Pick<PeriodicLaunchRow, 'launchMs' | 'sinceMs' | 'served'>;

/** All launches from `sinceMs` to `launchMs` have been dealt with. */
interface Period {
  readonly sinceMs: number;
  readonly launchMs: number;
}

/** The longest pause for the sake of not repeating launches. */
const MAX_PAUSE_MS = 3_600_000;
const MAX_PERIODS = 8;

/**
 * Where a schedule continues at this time. Nobody can tell a corrected clock from one that has just gone wrong, so the
 * period that it leaves is remembered. @returns the same object if the clock has behaved
 */
export function positionAt(position: Position, nowMs: number): Position {
  const current = periodOf(position);
  const { launchMs, served = [] } = position;
  if (isAhead(current.sinceMs, nowMs) || isAhead(launchMs - MAX_PAUSE_MS, nowMs)) {
    const ends = [...served, current].filter(({ sinceMs }) => sinceMs <= nowMs).map((each) => each.launchMs);
    return beginPeriod(position, nowMs, Math.min(Math.max(nowMs, ...ends), nowMs + MAX_PAUSE_MS));
  }
  const [reached] = served
    .filter((each) => each.launchMs > launchMs && skippedFromMs(each) <= nowMs)
    .toSorted((a, b) => b.launchMs - a.launchMs);
  if (reached === undefined) return position;
  return { ...reached, served: [...served.filter((each) => each !== reached), current] };
}

/** Continues after a gap, whose launches are still made if the clock returns to it. */
export function beginPeriod(position: Position, sinceMs: number, launchMs: number = sinceMs): Position {
  return { sinceMs, launchMs, served: limited([...(position.served ?? []), periodOf(position)]) };
}

/** The first launch that has not been made already. @param next - the schedule */
export function firstOpenLaunch(
  { launchMs, served = [] }: Position,
  next: (afterMs: number) => number | undefined,
): number | undefined {
  const dueMs = next(launchMs);
  if (dueMs === undefined) return undefined;
  const made = served.find((each) => skippedFromMs(each) <= dueMs && dueMs <= each.launchMs);
  return made === undefined ? dueMs : firstOpenLaunch({ launchMs: made.launchMs, served }, next);
}

/** The period of an earlier release counts as just too long to be skipped. */
const periodOf = ({ launchMs, sinceMs = launchMs - MAX_PAUSE_MS - 1 }: Position): Period => ({ sinceMs, launchMs });

/**
 * The time from which launches are skipped. In a long period, only the last launch is skipped, because the job would
 * otherwise pause for the whole period.
 */
const skippedFromMs = ({ sinceMs, launchMs }: Period): number =>
  launchMs - sinceMs <= MAX_PAUSE_MS ? sinceMs : launchMs;

/** Joins the two closest periods if there are too many. */
function limited(periods: Period[]): Period[] {
  if (periods.length <= MAX_PERIODS) return periods;
  const sorted = periods.toSorted((a, b) => a.sinceMs - b.sinceMs);
  const gaps = sorted.map(({ launchMs }, at) => (sorted[at + 1]?.sinceMs ?? Infinity) - launchMs);
  const at = gaps.indexOf(Math.min(...gaps));
  const [first, second] = sorted.slice(at) as [Period, Period];
  return sorted.toSpliced(at, 2, { sinceMs: first.sinceMs, launchMs: Math.max(first.launchMs, second.launchMs) });
}
