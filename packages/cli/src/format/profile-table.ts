import { profileDifference, topFunctions, type Frame, type StackProfile } from '@steppe/profiling';
import { formatGoDuration } from '@steppe/values';
import { formatBytes, groupBy, oneLine } from '@steppe/values/internal';
import { formatColumns } from './columns.js';

/** In stalls and in background work, the innermost function is usually one of Node.js, and its caller is the cause. */
const TYPES_BY_PLACE: ReadonlySet<string | undefined> = new Set(['delay', 'goroutine']);
const PLACE_FRAMES = 3;

/** The comments of a profile, which say what it lacks, and its largest entries. */
export function profileTable(profile: StackProfile, count: number): string {
  const comments = profile.comments.map((comment) => `# ${oneLine(comment)}\n`).join('');
  const isByPlace = TYPES_BY_PLACE.has(profile.sampleTypes.at(-1)?.type);
  return comments + (isByPlace ? placeTable(profile, count) : functionTable(profile, count));
}

/** Lists stacks by their innermost frames outside Node.js. Pending steps and failing tasks come first, because they explain a hang. */
function placeTable({ sampleTypes, samples }: StackProfile, count: number): string {
  const { type = '', unit = '' } = sampleTypes.at(-1) ?? {};
  const entries = samples.map(({ stack, values, labels = {} }) => ({
    value: values.at(-1) ?? 0,
    state: labels['state'] ?? labels['thread'] ?? '',
    place: placeOf(stack),
    isUrgent: labels['kind'] === 'step' || labels['state'] === 'failing',
  }));
  const sum = (some: typeof entries): number => some.reduce((total, { value }) => total + value, 0);
  const places = [...groupBy(entries, ({ state, place }) => `${state} ${place}`).values()]
    .flatMap((same) => same.slice(0, 1).map((first) => ({ ...first, value: sum(same) })))
    .sort((a, b) => Number(b.isUrgent) - Number(a.isUrgent) || b.value - a.value);
  const rows = places.slice(0, count).map(({ value, state, place }) => [formatAmount(value, unit), state, place]);
  const head = type === 'delay' ? ['Delay', 'Thread', 'Place'] : ['Count', 'State', 'Place'];
  return `${type}: ${formatAmount(sum(entries), unit)}, ${rows.length} of ${places.length} places\n${columns(head, rows)}`;
}

/** Frames without a file stay, because they are native functions, remarks or the names of tasks. */
function placeOf(stack: readonly Frame[]): string {
  const own = stack.filter(({ file }) => !file.startsWith('node:'));
  return (own.length > 0 ? own : stack).slice(0, PLACE_FRAMES).map(title).join(' < ');
}

/** The top functions of a profile and their share of it, similar to `go tool pprof -top`. */
function functionTable(profile: StackProfile, count: number): string {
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

const title = ({ functionName, file, line }: Frame): string =>
  file === '' ? functionName : `${functionName} ${file}${line > 0 ? `:${line}` : ''}`;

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
