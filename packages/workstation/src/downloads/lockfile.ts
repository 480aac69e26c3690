import { lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import * as v from 'valibot';
import { findLockfile, type Package } from '../manifest.js';

export interface Locked {
  readonly name: string;
  readonly version: string;
  /** Empty if the lockfile has no checksum of the archive, as with Yarn 2 and later. */
  readonly integrity: string;
}

const NPM_LOCK = v.object({
  packages: lenient.map(v.object({ name: lenient.text, version: lenient.text, integrity: lenient.text })),
});
/** What begins an entry. Programs write these files, so their layout is fixed. */
const ENTRY_STARTS: Readonly<Record<string, RegExp>> = {
  'pnpm-lock.yaml': /\n {2}(?=\S)/,
  'yarn.lock': /\n(?=\S)/,
  'bun.lock': /": \[(?="[^"]{1,214}@)/,
};

/** The packages in the lockfile of a project, including those for other platforms. */
export function readLockfile(project: Package): readonly Locked[] {
  const file = findLockfile(project);
  if (file === undefined) return [];
  const text = readFileSync(file, 'utf8');
  const start = ENTRY_STARTS[basename(file)];
  if (start === undefined)
    return Object.entries(tryDecodeJson(NPM_LOCK, text)?.packages ?? {}).map(([path, each]) => ({
      ...each,
      name: each.name || (path.split('node_modules/').at(-1) ?? ''),
    }));
  return text.split(start).flatMap((entry) => {
    const [, name, head = ''] = /^["']?\/?(@?\w[\w./-]*)@([\w.+-]*)/.exec(entry) ?? [];
    const [, version = head] = /\n {2}version:? "?([\w.+-]+)/.exec(entry) ?? [];
    const [integrity = ''] = /sha512-[\w+/]{86}==/.exec(entry) ?? /sha1-[\w+/]{27}=/.exec(entry) ?? [];
    return name === undefined ? [] : { name, version, integrity };
  });
}
