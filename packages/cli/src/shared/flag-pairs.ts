import { UsageError } from './command.js';

/** The values of a repeated flag as a map. @throws UsageError without the value, which may be secret */
export const flagPairs = (flag: string, pairs: readonly string[] = []): Readonly<Record<string, string>> =>
  Object.fromEntries(
    pairs.map((pair) => {
      const mark = pair.indexOf('=');
      if (mark < 1) throw new UsageError(`-${flag} must be <key>=<value>`);
      return [pair.slice(0, mark), pair.slice(mark + 1)];
    }),
  );
