import { existsSync, readFileSync } from 'node:fs';
import type { SettingRow, TestReference } from './setting-row.js';

/** Every name below every prefix; both are separated by white space. */
export const below = (prefixes: string, names: string): readonly string[] =>
  prefixes.split(/\s+/).flatMap((prefix) =>
    names
      .trim()
      .split(/\s+/)
      .map((name) => `${prefix}.${name}`),
  );

/** Whether an entry of the table, which may end with `.*`, stands for a key. */
export const covers = (entry: string, key: string): boolean =>
  entry.endsWith('.*') ? key.startsWith(entry.slice(0, -1)) : entry === key;

/** Compares rows of the table with the keys of a schema. Every list is empty if they agree. */
export function tableProblems(
  rows: readonly SettingRow[],
  keys: readonly string[],
): Readonly<Record<string, readonly string[]>> {
  const entries = rows.flatMap((row) => row.keys);
  const count = (key: string): number => entries.filter((entry) => covers(entry, key)).length;
  const effective = rows.filter((row) => 'effect' in row);
  return {
    unlisted: keys.filter((key) => count(key) === 0),
    listedTwice: keys.filter((key) => count(key) > 1),
    stale: entries.filter((entry) => !keys.some((key) => covers(entry, key))),
    // These would hide a new key.
    effectsWithWildcard: effective.flatMap((row) => row.keys).filter((entry) => entry.endsWith('.*')),
    missingTests: effective.filter(({ effect }) => !exists(effect)).map(({ effect }) => effect.name),
  };
}

function exists({ file, name }: TestReference): boolean {
  const url = new URL(`../../../${file}`, import.meta.url);
  const source = existsSync(url) ? readFileSync(url, 'utf8') : '';
  return ["'", '"'].some((quote) => source.includes(`${quote}${name}${quote}`));
}

export const NO_PROBLEMS = { unlisted: [], listedTwice: [], stale: [], effectsWithWildcard: [], missingTests: [] };
