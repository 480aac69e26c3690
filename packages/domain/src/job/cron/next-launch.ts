import { encodeTimestamp } from '../../wire/timestamp.js';
import type { PeriodicLaunches } from '../launches.js';
import { parseCron, type CronExpression } from './cron-expression.js';
import { nextTime } from './next-time.js';
import { timeZone } from './time-zone.js';

/**
 * Next launch of a periodic job after a given time, by the earliest of its expressions. Both times are Unix
 * milliseconds.
 * @returns `undefined` if there is none: no expression matches any more, or the block is disabled or invalid
 */
export function nextLaunch(periodic: PeriodicLaunches, afterMs: number): number | undefined {
  const zone = timeZone(periodic.timeZone);
  if (!periodic.enabled || zone === undefined) return undefined;
  let next: number | undefined;
  for (const spec of cronSpecs(periodic)) {
    const expression = validCron(spec);
    const time = expression && nextTime(expression, zone, afterMs);
    if (time !== undefined && (next === undefined || time < next)) next = time;
  }
  return next;
}

/** Formats a launch time in the job's time zone: `2026-12-24T05:00:00+01:00`. */
export function encodeLaunch({ timeZone: name }: Pick<PeriodicLaunches, 'timeZone'>, launchMs: number): string {
  const offsetMs = timeZone(name)?.offsetAt(launchMs) ?? 0;
  if (offsetMs === 0) return encodeTimestamp(launchMs);
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return `${encodeTimestamp(launchMs + offsetMs).slice(0, -1)}${offsetMs < 0 ? '-' : '+'}${offset}`;
}

function validCron(spec: string): CronExpression | undefined {
  try {
    return parseCron(spec);
  } catch {
    return undefined;
  }
}

/** All cron expressions of a periodic job, in either form. */
export const cronSpecs = ({ spec, specs }: Pick<PeriodicLaunches, 'spec' | 'specs'>): readonly string[] =>
  spec === '' ? specs : [spec, ...specs];
