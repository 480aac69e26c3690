import { editDistance } from '@steppe/values/internal';

/** Returns the first name that is fewer than three edits away from the given one. */
export function similarName(given: string, names: Iterable<string>): string | undefined {
  for (const name of names) {
    if (Math.abs(name.length - given.length) < 3 && editDistance(given, name) < 3) return name;
  }
  return undefined;
}
