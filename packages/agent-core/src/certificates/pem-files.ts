import { decodeAsciiText, errorMessage, SteppeError } from '@steppe/domain';
import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { access, open, readFile, realpath, rename, rm, stat } from 'node:fs/promises';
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
  const path = await realpath(given);
  const { mode, uid, gid } = await stat(path);
  const temporary = join(dirname(path), `.${basename(path)}.${randomUUID()}`);
  try {
    const file = await open(temporary, 'wx', 0o600);
    try {
      await file.writeFile(text);
      // Only root can give a file away, but an expired certificate is worse than another owner.
      await file.chown(uid, gid).catch(() => file.chown(-1, gid).catch(() => undefined));
      await file.chmod(mode & 0o777);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw new Error(`${setting}: cannot replace ${given}: ${errorMessage(error)}`, { cause: error });
  }
  // Windows cannot sync a directory.
  if (process.platform === 'win32') return;
  const directory = await open(dirname(path), 'r');
  await directory.sync().finally(() => directory.close());
}
