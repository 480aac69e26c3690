import {
  findForeignOwner,
  makeDirectoryDurablySync,
  replaceFileSync,
  userDirectory,
  type Environment,
} from '@steppe/runtime/internal';
import { isObject } from '@steppe/values/internal';
import { existsSync, fchownSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { asUser } from '../machine/as-user.js';
import { readIfPresent } from '../machine/files.js';

export function connectionFile(environment: Environment): string | undefined {
  const directory = userDirectory('XDG_CONFIG_HOME', environment);
  return directory === undefined ? undefined : join(directory, 'connection.json');
}

export function requireConnectionFile(environment: Environment): string {
  const file = connectionFile(environment);
  if (file === undefined) throw new Error('HOME is not set.');
  return file;
}

/** It has no schema, because every command reads this file, and loading Valibot would delay their start. */
export function parseFields(text: string): Readonly<Record<string, unknown>> {
  const stored: unknown = JSON.parse(text);
  return isObject(stored) ? stored : {};
}

export const readFields = (file: string): Readonly<Record<string, unknown>> => parseFields(readIfPresent(file) ?? '{}');

/** Creates a private directory. In another user's home, root does so as that user, who would otherwise be locked out. */
export function makeUserDirectory(path: string): void {
  const make = (): boolean => makeDirectoryDurablySync(path, 0o700);
  const owner = existsSync(path) ? undefined : findForeignOwner(path);
  if (owner === undefined) make();
  else asUser(owner.uid, owner.gid, make);
}

export function writeFields(file: string, fields: object): void {
  // Under sudo, root may be writing in the home directory of a user.
  const { uid, gid } = statSync(dirname(file));
  replaceFileSync(file, `${JSON.stringify(fields, undefined, 2)}\n`, {
    mode: 0o600,
    // Commands can run at the same time.
    temporary: `${file}.${process.pid}`,
    prepare: (descriptor) => {
      if (process.geteuid?.() === 0) fchownSync(descriptor, uid, gid);
    },
  });
}
