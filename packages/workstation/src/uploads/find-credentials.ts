import { readFileSync } from 'node:fs';
import { extname, sep } from 'node:path';
import type { TreeEntry } from './file-tree.js';

const MAX_BYTES = 16 * 1_024;
const EXTENSIONS: ReadonlySet<string> = new Set(['', '.pem', '.key', '.json']);
/** A private key, the token of `steppe connection export`, or the secret of an OAuth client. */
const CREDENTIAL =
  /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----|"token": "[\da-f-]{36}"|"client_secret": ?"(?:GOCSPX-|(?=[\w~.-]{16})[A-Za-z_~.-]{0,60}\d)/;

/** Where common tools keep their passwords and tokens. */
const CREDENTIAL_FILE =
  /(?:^|\/)(?:[._]netrc|\.git-credentials|\.yarnrc|\.pgpass|\.pypirc|\.my\.cnf|\.vault-token|\.dev\.vars|\.sentryclirc|management\.token|terraform\.tfstate(?:\.backup)?|\.aws\/credentials|\.docker\/config\.json|\.kube\/config|\.ssh\/id_\w+)$/;

export const holdsCredentials = (entry: TreeEntry): boolean =>
  entry.type === 'file' &&
  (CREDENTIAL_FILE.test(entry.path.replaceAll(sep, '/')) ||
    (entry.size <= MAX_BYTES &&
      EXTENSIONS.has(extname(entry.path)) &&
      CREDENTIAL.test(readFileSync(entry.path, 'latin1'))));
