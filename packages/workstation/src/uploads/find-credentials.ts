import { oneLine } from '@steppe/values/internal';
import { readFileSync } from 'node:fs';
import { extname, sep } from 'node:path';
import { relativeName, type FileTree, type TreeEntry } from './file-tree.js';

const MAX_BYTES = 16 * 1_024;
const MAX_NAMES = 10;
const EXTENSIONS: ReadonlySet<string> = new Set(['', '.pem', '.key', '.json']);
/** A private key, the token of `steppe connection export`, or the secret of an OAuth client. */
const CREDENTIAL =
  /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----|"token": "[\da-f-]{36}"|"client_secret": ?"(?:GOCSPX-|(?=[\w~.-]{16})[A-Za-z_~.-]{0,60}\d)/;

/** Where common tools keep their passwords and tokens. */
const CREDENTIAL_FILE =
  /(?:^|\/)(?:[._]netrc|\.git-credentials|\.yarnrc|\.pgpass|\.pypirc|\.my\.cnf|\.vault-token|\.dev\.vars|\.sentryclirc|\.aws\/credentials|\.docker\/config\.json|\.kube\/config|\.ssh\/id_\w+)$/;

export const holdsCredentials = (entry: TreeEntry): boolean =>
  entry.type === 'file' &&
  (CREDENTIAL_FILE.test(entry.path.replaceAll(sep, '/')) ||
    (entry.size <= MAX_BYTES &&
      EXTENSIONS.has(extname(entry.path)) &&
      CREDENTIAL.test(readFileSync(entry.path, 'latin1'))));

/** A warning about files that seem to hold credentials; empty without any. They are packed, because a task may need them. */
export function findCredentials({ root, entries }: FileTree): string {
  const names = entries.filter(holdsCredentials).map(({ path }) => relativeName(root, path));
  if (names.length === 0) return '';
  return `Warning: uploads are stored unencrypted, and a key or token is in ${oneLine(names.slice(0, MAX_NAMES).join(', '))}\n`;
}
