import { LIVE, type Line } from './line-buffer.js';

/** Earlier lines of a folded writer that stay visible. */
const KEPT = 5;

export interface Folded<O> {
  readonly lines: readonly Line<O>[];
  /** How many lines are hidden before a line. */
  readonly hidden: ReadonlyMap<Line<O>, number>;
}

/** Shortens the earlier output of each writer to its end, so that one does not push the others off the screen. */
export function fold<O>(lines: readonly Line<O>[], isFolded: (origin: O) => boolean): Folded<O> {
  const earlier = new Map<O, Line<O>[]>();
  for (const line of lines) {
    if (line.rank === LIVE || !isFolded(line.origin)) continue;
    const own = earlier.get(line.origin) ?? [];
    own.push(line);
    earlier.set(line.origin, own);
  }
  const omitted = new Set<Line<O>>();
  const hidden = new Map<Line<O>, number>();
  for (const own of earlier.values()) {
    const first = own.at(-KEPT);
    // The button takes a line itself.
    if (first === undefined || own.length <= KEPT + 1) continue;
    hidden.set(first, own.length - KEPT);
    for (const line of own.slice(0, -KEPT)) omitted.add(line);
  }
  return { lines: lines.filter((line) => !omitted.has(line)), hidden };
}
