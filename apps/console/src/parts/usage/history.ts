import type { Amounts } from './amounts.js';

/** A value for each time; `null` for a gap. */
export type Values = readonly (number | null)[];
export type Series = Readonly<Record<keyof Amounts, Values>>;

/** The newest samples of some nodes may still be on their way. */
const MAX_LATE_SAMPLES = 2;
/** A line through so few samples is too short to see. */
const MAX_DOTTED_RUN = 2;

export const amountsAt = ({ Used, Reserved, Total }: Series, index: number): Amounts => ({
  Used: Used[index] ?? null,
  Reserved: Reserved[index] ?? null,
  Total: Total[index] ?? null,
});

/** The amounts now. The last value before a longer gap is not current. */
export function currentAmounts({ Used, Reserved, Total }: Series): Amounts {
  const current = (values: Values): number | null =>
    values.slice(-1 - MAX_LATE_SAMPLES).findLast((value) => value !== null) ?? null;
  return { Used: current(Used), Reserved: current(Reserved), Total: current(Total) };
}

/** `undefined` if there are only gaps. */
export function peakOf(values: Values): number | undefined {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** Indexes of the samples that get a dot: the last one, and the ends of very short lines. */
export function dottedIndexes(values: Values): number[] {
  const last = values.findLastIndex((value) => value !== null);
  const dotted: number[] = [];
  let run = 0;
  for (const [index, value] of values.entries()) {
    run = value === null ? 0 : run + 1;
    const isEnd = run > 0 && (values[index + 1] ?? null) === null;
    if (isEnd && (run <= MAX_DOTTED_RUN || index === last)) dotted.push(index);
  }
  return dotted;
}
