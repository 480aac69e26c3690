import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** Returns the `.netrc` credentials of this user for a host, as `user:password`. */
export function readNetrcCredentials(host: string): string | undefined {
  try {
    return findCredentials(readFileSync(process.env['NETRC'] ?? join(homedir(), '.netrc'), 'utf8'), host);
  } catch {
    // Most users have none.
    return undefined;
  }
}

/** Finds the first entry for a host, or the default entry. */
export function findCredentials(text: string, host: string): string | undefined {
  const words = text.replace(/^macdef[^]*?(?:\n\n|$(?![^]))/gm, '').match(/\S+/g) ?? [];
  let isWanted = false;
  let [login, password]: (string | undefined)[] = [];
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at];
    if (word === 'machine' || word === 'default') {
      if (isWanted) break;
      isWanted = word === 'default' || words[at + 1] === host;
      if (word === 'machine') at += 1;
    } else if (word === 'login' || word === 'password' || word === 'account') {
      at += 1;
      if (isWanted && word === 'login') login = words[at];
      if (isWanted && word === 'password') password = words[at];
    }
  }
  return isWanted && login !== undefined ? `${login}:${password ?? ''}` : undefined;
}
