import { shownTypeOf } from '../format/shown-stack.js';
import type { StackProfile } from '../stack/stack-profile.js';

/** A function and its share of a profile, in units of the sample type. */
export interface TopFunction {
  readonly functionName: string;
  readonly file: string;
  /** The line of the function's largest sample; 0 if it is not known. */
  readonly line: number;
  /** Value of the samples with this function as the leaf frame. */
  readonly flat: number;
  /** Value of the samples with this function anywhere in the stack, counted once per stack. */
  readonly cumulative: number;
}

export interface TopFunctions {
  readonly type: string;
  readonly unit: string;
  readonly total: number;
  /** Sorted by `flat`, largest first. */
  readonly functions: readonly TopFunction[];
}

/** Lists the functions of a profile by the default sample type, like `go tool pprof -top`. */
export function topFunctions(profile: StackProfile): TopFunctions {
  const type = shownTypeOf(profile);
  const functions = new Map<string, { -readonly [Key in keyof TopFunction]: TopFunction[Key] }>();
  const largest = new Map<string, number>();
  let total = 0;
  for (const { stack, values } of profile.samples) {
    const value = values[type] ?? 0;
    total += value;
    const seen = new Set<string>();
    for (const [depth, { functionName, file, line }] of stack.entries()) {
      const key = `${functionName}\0${file}`;
      const entry = functions.get(key) ?? { functionName, file, line, flat: 0, cumulative: 0 };
      functions.set(key, entry);
      if (Math.abs(value) > (largest.get(key) ?? 0)) {
        largest.set(key, Math.abs(value));
        entry.line = line;
      }
      if (depth === 0) entry.flat += value;
      if (!seen.has(key)) entry.cumulative += value;
      seen.add(key);
    }
  }
  const byWeight = (a: TopFunction, b: TopFunction): number =>
    Math.abs(b.flat) - Math.abs(a.flat) || Math.abs(b.cumulative) - Math.abs(a.cumulative);
  return {
    ...(profile.sampleTypes[type] ?? { type: '', unit: '' }),
    total,
    functions: [...functions.values()].sort(byWeight),
  };
}
