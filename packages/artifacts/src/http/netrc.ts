import { decodeAsciiText, isSteppeError } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

interface NetrcEntry {
  /** `undefined` in the default entry. */
  readonly machine: string | undefined;
  /** The values as they are written, with any quotes. */
  readonly fields: Map<string, string>;
}

/** Reads the `.netrc` of this user. */
export function readNetrc(path: string = process.env['NETRC'] ?? join(homedir(), '.netrc')): string {
  try {
    return decodeAsciiText(readFileSync(path), path);
  } catch (error) {
    if (isSteppeError(error, 'ENCODING_INVALID')) throw error;
    // Most users have none.
    return '';
  }
}

/** Finds the first entry for a host, or the default entry. @returns `user:password` */
export function findCredentials(text: string, host: string, allowsDefault: boolean): string | undefined {
  const fields = parseNetrc(text).find(({ machine }) =>
    machine === undefined ? allowsDefault : machine === host,
  )?.fields;
  const login = fields?.get('login');
  return login === undefined ? undefined : `${login}:${fields?.get('password') ?? ''}`;
}

/** Rewrites a `.netrc` so that its default entry applies to one host, or to none. */
export const withDefaultFor = (text: string, host: string | undefined): string =>
  parseNetrc(text)
    .map(({ machine = host, fields }) =>
      machine === undefined ? '' : `machine ${machine} ${[...fields].flat().join(' ')}\n`,
    )
    .join('');

function parseNetrc(text: string): readonly NetrcEntry[] {
  const words = (text.replace(/^macdef[^]*?(?:\n\n|$(?![^]))/gm, '').match(/"[^"\n]*"(?!\S)|\S+/g) ?? []).values();
  const entries: NetrcEntry[] = [];
  for (const word of words) {
    if (word === 'default') entries.push({ machine: undefined, fields: new Map() });
    else if (word === 'machine') entries.push({ machine: words.next().value ?? '', fields: new Map() });
    else if (['login', 'password', 'account'].includes(word))
      entries.at(-1)?.fields.set(word, words.next().value ?? '');
  }
  return entries;
}
