import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import type { Surface } from './surface.js';

export const RECORDS = join(root, 'test/compatibility');

export interface Example {
  /** The path of a file, or that of a page with the number of its sample, as in `README.md#2`. */
  readonly name: string;
  readonly language: string;
  readonly text: string;
  /** What its README says that it prints. */
  readonly output?: string;
}

/** What the user docs of a release show. */
export interface ReleaseRecord extends Surface {
  readonly examples: readonly Example[];
}

export const readRecords = (): readonly (readonly [version: string, record: ReleaseRecord])[] =>
  readdirSync(RECORDS)
    .filter((file) => file.endsWith('.json'))
    .map((file) => [basename(file, '.json'), JSON.parse(readFileSync(join(RECORDS, file), 'utf8')) as ReleaseRecord]);

/**
 * Whether the changelog announces a break: one of the upgrade steps after the release has all the words in backticks.
 * @param words - such as an entry and its export, a command and its flag, or the name of an example
 */
export function isAnnounced(changelog: string, version: string, words: readonly string[]): boolean {
  const [later = ''] = changelog.split(`\n## ${version}\n`);
  return later
    .split(/^(?=#)/m)
    .filter((section) => section.startsWith('### Upgrade steps'))
    .flatMap((section) => section.split(/^(?=\d+\. |- |\|)/m))
    .some((step) => words.every((word) => step.includes(`\`${word}\``)));
}
