import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SECURE_RELEASES, type Release } from '../../upgrade/releases.js';
import { CORPUS, type Results } from './entries.js';

interface ReleaseRecord {
  readonly results: Results;
  /** The packages of each documented install command. */
  readonly installs: readonly string[];
  /** The built-in names, as `POINT NAME`. */
  readonly names: readonly string[];
}

export const readRecord = (release: Release): ReleaseRecord =>
  JSON.parse(readFileSync(join(CORPUS, `${release}.json`), 'utf8')) as ReleaseRecord;

/** The newest release is first. */
export const RECORDS: readonly ReleaseRecord[] = SECURE_RELEASES.toReversed().map(readRecord);

/** The result of the newest release on which an entry has worked; `undefined` if it has worked on none. */
export const promisedResult = (name: string): { readonly value: unknown } | undefined =>
  RECORDS.map(({ results }) => results[name]).find((result) => result !== undefined && 'value' in result);
