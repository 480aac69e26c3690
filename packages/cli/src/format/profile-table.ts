import { profileDifference, topFunctions, type StackProfile, type TopFunction } from '@steppe/profiling';
import { formatGoDuration } from '@steppe/values';
import { formatBytes } from '@steppe/values/internal';
import { formatColumns } from './columns.js';

/** The top functions of a profile and their share of it, similar to `go tool pprof -top`. */
export function profileTable(profile: StackProfile, count: number): string {
  const { type, unit, total, functions } = topFunctions(profile);
  const amount = (value: number): string => formatAmount(value, unit);
  const rows = functions
    .slice(0, count)
    .map((each) => [
      amount(each.flat),
      share(each.flat, total),
      amount(each.cumulative),
      share(each.cumulative, total),
      title(each),
    ]);
  const over = profile.durationMs === 0 ? '' : ` over ${formatAmount(profile.durationMs * 1e6, 'nanoseconds')}`;
  return `${type}: ${amount(total)}${over}, ${shownOf(rows.length, functions.length)}\n${columns(['Flat', 'Flat%', 'Cum', 'Cum%', 'Function'], rows)}`;
}

/**
 * The functions that grew or shrank most between two profiles, and the change as a share of the earlier total.
 * @throws PROFILE_FILE_INVALID if the profiles measure different things
 */
export function growthTable(before: StackProfile, after: StackProfile, count: number): string {
  const { type, unit, total, functions } = topFunctions(profileDifference(before, after));
  // Scales the earlier total to the duration of the later profile, as the difference does.
  const base = topFunctions(after).total - total;
  const amount = (value: number): string => `${value < 0 ? '' : '+'}${formatAmount(value, unit)}`;
  const rows = functions
    .slice(0, count)
    .map((each) => [amount(each.flat), share(each.flat, base), amount(each.cumulative), title(each)]);
  return `${type}: ${formatAmount(base, unit)} and ${amount(total)}, ${shownOf(rows.length, functions.length)}\n${columns(['Growth', 'Growth%', 'Cum', 'Function'], rows)}`;
}

const shownOf = (shown: number, count: number): string => `${shown} of ${count} functions`;

const title = ({ functionName, file }: TopFunction): string => (file === '' ? functionName : `${functionName} ${file}`);

const columns = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  rows.length === 0 ? '' : `${formatColumns([head, ...rows])}\n`;

const share = (part: number, total: number): string =>
  total === 0 ? '-' : `${((100 * part) / Math.abs(total)).toFixed(1)}%`;

function formatAmount(value: number, unit: string): string {
  if (value < 0) return `-${formatAmount(-value, unit)}`;
  switch (unit) {
    case 'nanoseconds':
      // Measurements are not more precise than this.
      return formatGoDuration(BigInt(Math.round(value / 1e5)) * 100_000n);
    case 'bytes':
      return formatBytes(value);
    default:
      return `${value}`;
  }
}
