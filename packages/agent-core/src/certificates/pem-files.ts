import { fileInEffect, replacementOf } from '@steppe/certificates/internal';
import { makeDirectoryDurably, replaceFile } from '@steppe/runtime/internal';
import { decodeAsciiText, errorMessage, SteppeError } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { constants, fchownSync } from 'node:fs';
import { access, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

/** @param setting - such as `tls.ca_file` @throws TLS_FILE_UNREADABLE */
export async function readPem(setting: string, path: string): Promise<string> {
  try {
    return decodeAsciiText(await readFile(path));
  } catch (error) {
    const message = `${setting}: cannot read ${path}: ${errorMessage(error)}`;
    throw new SteppeError({ code: 'TLS_FILE_UNREADABLE' }, message, { cause: error });
  }
}

/** @throws an `Error` if {@link replacePem} would fail, or would destroy a key */
export async function checkReplaceable(setting: string, path: string): Promise<void> {
  if ((await readPem(setting, path)).includes('PRIVATE KEY-----')) {
    throw new Error(`${setting}: cannot replace ${path}, because it also contains a private key`);
  }
  const directory = dirname(await realpath(path));
  await access(directory, constants.W_OK).catch((error: unknown) => {
    throw new Error(`${setting}: cannot replace ${path}, because the agent may not write to ${directory}`, {
      cause: error,
    });
  });
}

/** Replaces a file, or the target of a link, atomically and durably. Keeps its mode, and its owner if permitted. */
export async function replacePem(setting: string, given: string, text: string): Promise<void> {
  await checkReplaceable(setting, given);
  await overwrite(setting, given, text);
}

/** Replaces a server's `ca_file` or `ca_key_file`. Under systemd they are read-only, so the text goes to `dataDir`. */
export async function replaceCaFile(setting: string, path: string, dataDir: string, text: string): Promise<void> {
  try {
    await overwrite(setting, fileInEffect(path, dataDir), text);
  } catch {
    const replacement = replacementOf(path, dataDir);
    await makeDirectoryDurably(dirname(replacement), 0o700);
    await replaceFile(replacement, text);
  }
}

async function overwrite(setting: string, given: string, text: string): Promise<void> {
  const path = await realpath(given);
  const { mode, uid, gid } = await stat(path);
  const temporary = join(dirname(path), `.${basename(path)}.${randomUUID()}`);
  try {
    await replaceFile(path, text, { mode: mode & 0o777, temporary, prepare: (file) => keepOwner(file, uid, gid) });
  } catch (error) {
    throw new Error(`${setting}: cannot replace ${given}: ${errorMessage(error)}`, { cause: error });
  }
}

function keepOwner(file: number, uid: number, gid: number): void {
  for (const owner of [uid, -1]) {
    try {
      return fchownSync(file, owner, gid);
    } catch {
      // Only root can give a file away, but an expired certificate is worse than another owner.
    }
  }
}
