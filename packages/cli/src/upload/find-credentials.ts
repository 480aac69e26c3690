import { readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { oneLine } from '../format/control-characters.js';
import { relativeName, type FileTree } from './file-tree.js';

const MAX_BYTES = 16 * 1_024;
const MAX_NAMES = 10;
const EXTENSIONS: ReadonlySet<string> = new Set(['', '.pem', '.key', '.json']);
/** A private key, or the token of `steppe connection export`. */
const CREDENTIAL = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----|"token": "[\da-f-]{36}"/;

/** A warning about files that seem to hold credentials; empty without any. They are packed, because a task may need them. */
export function findCredentials({ root, entries }: FileTree): string {
  const names = entries
    .filter((entry) => entry.type === 'file' && entry.size <= MAX_BYTES && EXTENSIONS.has(extname(entry.path)))
    .filter(({ path }) => CREDENTIAL.test(readFileSync(path, 'latin1')))
    .map(({ path }) => relativeName(root, path));
  if (names.length === 0) return '';
  return `Warning: uploads are stored unencrypted, and a key or token is in ${oneLine(names.slice(0, MAX_NAMES).join(', '))}\n`;
}
