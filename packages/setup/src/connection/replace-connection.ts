import type { Environment } from '@steppe/runtime/internal';
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isPresent, readIfPresent, replaceFile } from '../machine/files.js';
import { makeUserDirectory, readFields, requireConnectionFile, writeFields } from './connection-file.js';
import { addressesOf, savedConnection, type SavedConnection } from './saved-connection.js';

interface Login extends SavedConnection {
  /** Marks the token as one that the next login may discard. */
  readonly authMethod: string;
}

/** A connection that depends on no other file. */
export interface PortableConnection extends Omit<SavedConnection, 'caCert'> {
  /** In PEM; empty for the system's CAs. */
  readonly ca: string;
}

interface Replacement {
  readonly file: string;
  /** Where the previous file is now. */
  readonly backup?: string;
}

/**
 * Makes a login the saved connection. The previous file is kept if it is for another cluster, or if its token is not from a
 * login: it may be the only copy of the bootstrap token.
 * @throws SAVED_CONNECTION_INVALID, and errors of the file system
 */
export function saveLogin(login: Login, environment: Environment): Replacement {
  const file = requireConnectionFile(environment);
  const earlier = savedConnection(environment);
  const fields = readFields(file);
  const known = earlier === undefined ? [] : addressesOf(earlier);
  const isSame = known.some((address) => new URL(address).href === new URL(login.address).href);
  const isKept = earlier !== undefined && (!isSame || (earlier.token !== '' && !('authMethod' in fields)));
  const ca = login.caCert === '' ? '' : resolve(login.caCert);
  // A relative path keeps working when the directory is copied to another machine.
  const caCert = dirname(ca) === dirname(file) ? basename(ca) : ca;
  return replace(file, { ...(isSame ? fields : {}), ...login, caCert }, isKept);
}

/** Makes an exported connection the saved one. A previous file that differs is kept, with its CA. */
export function importConnection({ ca, ...connection }: PortableConnection, environment: Environment): Replacement {
  const file = requireConnectionFile(environment);
  const directory = dirname(file);
  makeUserDirectory(directory);
  let caCert = '';
  if (ca !== '') {
    const path = findName(join(directory, 'connection-ca'), 'pem', ca);
    replaceFile(path, ca, 0o644, statSync(directory));
    caCert = basename(path);
  }
  return replace(file, { ...connection, caCert }, isPresent(file) && !hasCredentials(file, { ...connection, caCert }));
}

function hasCredentials(file: string, connection: SavedConnection): boolean {
  try {
    const fields = readFields(file);
    return (['address', 'token', 'caCert'] as const).every((name) => fields[name] === connection[name]);
  } catch {
    // A file that cannot be decoded may still hold the only copy of a token.
    return false;
  }
}

function replace(file: string, fields: object, isKept: boolean): Replacement {
  const directory = dirname(file);
  makeUserDirectory(directory);
  let backup: string | undefined;
  if (isKept) {
    const text = readFileSync(file, 'utf8');
    backup = findName(join(directory, 'connection'), 'json', text);
    replaceFile(backup, text, 0o600, statSync(directory));
  }
  writeFields(file, fields);
  return backup === undefined ? { file } : { file, backup };
}

/** The first numbered file that is absent or already has the text. */
function findName(stem: string, extension: string, text: string): string {
  for (let number = 1; ; number += 1) {
    const name = `${stem}.${number}.${extension}`;
    if (!isPresent(name) || readIfPresent(name) === text) return name;
  }
}
