import { LRUCache } from '@steppe/values/internal';
import type { Directory } from '../alloc-fs/directory.js';
import { listNamesSync } from '../alloc-fs/listing.js';

type Numbers = Map<string, number[]>;

/** A directory with more entries is crowded. */
const FEW_ENTRIES = 256;
const MAX_ENTRIES = 100_000;
/** A crowded directory is listed again after this time, or after this multiple of the time that listing it took. */
const MIN_REUSE_MS = 10_000;
const REUSE_FACTOR = 500;

const crowded = new LRUCache<string, { readonly numbers: Numbers; readonly untilMs: number }>({
  maxSize: 10 * MAX_ENTRIES,
  sizeCalculation: ({ numbers }) => [...numbers.values()].reduce((sum, { length }) => sum + length, FEW_ENTRIES),
});
const keyOf = ({ shownPath, stats }: Directory): string => `${stats.ino} ${stats.birthtimeMs} ${shownPath}`;

/** Whether {@link findLogNumbers} has found the directory crowded. */
export const isCrowded = (logs: Directory): boolean => crowded.has(keyOf(logs));

/**
 * The numbers of the files `<prefix><n>`, ascending. Tasks can fill the directory, so all readers share one listing of
 * a crowded one, and look for new files by name. The result may then include files that have been deleted.
 */
export function findLogNumbers(logs: Directory, prefix: string): readonly number[] {
  let listing = crowded.get(keyOf(logs));
  const begunMs = performance.now();
  if (listing === undefined || begunMs >= listing.untilMs) {
    const names = listNamesSync(logs, MAX_ENTRIES);
    const numbers = groupNumbers(names);
    crowded.delete(keyOf(logs));
    if (names.length <= FEW_ENTRIES) return numbers.get(prefix) ?? [];
    for (const [each, all] of numbers) if (all.length > FEW_ENTRIES) numbers.set(each, withoutEmpty(logs, each, all));
    listing = { numbers, untilMs: begunMs + Math.max(MIN_REUSE_MS, (performance.now() - begunMs) * REUSE_FACTOR) };
    crowded.set(keyOf(logs), listing);
  }
  const known = listing.numbers.get(prefix) ?? [];
  listing.numbers.set(prefix, known);
  const first = (known.at(-1) ?? -1) + 1;
  for (let next = first; next < first + FEW_ENTRIES && logs.lstat(prefix + next) !== undefined; next += 1)
    known.push(next);
  return known;
}

function groupNumbers(names: readonly string[]): Numbers {
  const numbers: Numbers = new Map();
  for (const name of names) {
    const prefix = name.slice(0, name.lastIndexOf('.') + 1);
    const digits = name.slice(prefix.length);
    if (!/^\d{1,9}$/.test(digits)) continue;
    const all = numbers.get(prefix) ?? [];
    all.push(Number(digits));
    numbers.set(prefix, all);
  }
  for (const all of numbers.values()) all.sort((a, b) => a - b);
  return numbers;
}

/** A reader would open them again and again, because they do not move its position. The newest may still grow. */
const withoutEmpty = (logs: Directory, prefix: string, all: readonly number[]): number[] =>
  all.filter((number) => number === all.at(-1) || (logs.lstat(prefix + number)?.size ?? 0) > 0);
