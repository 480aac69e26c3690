import { decodeJson, JSON_OBJECT } from '@steppe/domain/decoding/internal';
import type { Environment } from '@steppe/runtime/internal';
import { mkdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isPresent, readIfPresent, replaceFile } from '../machine/files.js';
import { connectionFile, savedConnection, type SavedConnection } from './saved-connection.js';

interface Login extends SavedConnection {
  /** Marks the token as one that the next login may discard. */
  readonly authMethod: string;
}

/**
 * Makes a login the saved connection. The previous file is kept as `backup` if it is for another address, or if its token is
 * not from a login: it may be the only copy of the bootstrap token.
 * @throws SAVED_CONNECTION_INVALID, and errors of the file system
 */
export function saveLogin(login: Login, environment: Environment): { readonly file: string; readonly backup?: string } {
  const file = connectionFile(environment);
  if (file === undefined) throw new Error('HOME is not set.');
  const directory = dirname(file);
  const earlier = savedConnection(environment);
  const text = readIfPresent(file) ?? '{}';
  const isFromLogin = 'authMethod' in decodeJson(JSON_OBJECT, text);
  const isKept =
    earlier !== undefined &&
    (new URL(earlier.address).href !== new URL(login.address).href || (earlier.token !== '' && !isFromLogin));

  mkdirSync(directory, { recursive: true, mode: 0o700 });
  // Under sudo, root may be writing in the home directory of a user.
  const owner = statSync(directory);
  const backup = isKept ? unusedName(directory) : undefined;
  if (backup !== undefined) replaceFile(backup, text, 0o600, owner);
  const ca = login.caCert === '' ? '' : resolve(login.caCert);
  // A relative path keeps working when the directory is copied to another machine.
  const caCert = dirname(ca) === directory ? basename(ca) : ca;
  replaceFile(file, `${JSON.stringify({ ...login, caCert }, undefined, 2)}\n`, 0o600, owner);
  return backup === undefined ? { file } : { file, backup };
}

function unusedName(directory: string): string {
  for (let number = 1; ; number += 1) {
    const name = join(directory, `connection.${number}.json`);
    if (!isPresent(name)) return name;
  }
}
