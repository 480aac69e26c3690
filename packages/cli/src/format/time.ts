import { formatSpan } from '@steppe/command-line/internal';
import { GO_ZERO_TIME_MS } from '@steppe/domain/internal';
import { formatDurationMs } from '@steppe/values/internal';

const NS_PER_MS = 1e6;

/** Converts a time from the API (Unix nanoseconds or RFC 3339) to Unix milliseconds; `undefined` for never. */
export function timeMs(time: number | string | null | undefined): number | undefined {
  if (time === null || time === undefined || time === 0 || time === '') return undefined;
  const ms = typeof time === 'number' ? time / NS_PER_MS : Date.parse(time);
  return Number.isNaN(ms) || ms <= GO_ZERO_TIME_MS ? undefined : ms;
}

/** A time in UTC without fractions of a second; `N/A` for never. */
export function formatTime(time: number | string | null | undefined): string {
  const ms = timeMs(time);
  return ms === undefined ? 'N/A' : new Date(ms).toISOString().replace(/\.\d+/, '');
}

/** A time from the API with all its digits, as in `2026-12-19 03:00:00.25 +0000 UTC`. @param moment - RFC 3339, in UTC */
export const formatPrecise = (time: string): string => time.replace('T', ' ').replace(/Z$/, ' +0000 UTC');

/** Time since a moment in its two largest units: `1h4m ago`. */
export function formatAge(time: number | string | null | undefined, nowMs: number): string {
  const ms = timeMs(time);
  return ms === undefined ? '' : `${formatSpan(nowMs - ms)} ago`;
}

/**
 * A future time, and how far away it is: `2026-12-19T03:00:00Z (8h36m33s from now)`.
 * @param moment - RFC 3339; its time zone is kept
 */
export function formatUpcoming(time: string, nowMs: number = Date.now()): string {
  const seconds = Math.max(0, Math.round((Date.parse(time) - nowMs) / 1_000));
  return `${time.replace(/\.\d+/, '')} (${formatDurationMs(seconds * 1_000)} from now)`;
}
