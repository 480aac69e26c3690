import { Directory, resolvePath, using } from '@steppe/client/files';
import { namesBelow, readRegularSync } from '@steppe/client/internal';
import { decodeText, errorMessage } from '@steppe/values';
import { realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { startRefused } from '../errors.js';

/** Docker's default profile has 13 kB. */
const MAX_PROFILE_BYTES = 1_024 * 1_024;

/** Reads a profile from the task's allocation, or from the node. @throws DRIVER_START_REFUSED */
export function seccompProfile(file: string, taskDir: string): unknown {
  const failed = (reason: string) => startRefused(`opening seccomp profile (${file}) failed: ${reason}`);
  let text: string;
  try {
    text = decodeText(read(resolve(taskDir, file), dirname(taskDir)));
  } catch (error) {
    throw failed(errorMessage(error));
  }
  try {
    return JSON.parse(text);
  } catch {
    // The parser's own message quotes the file, which may be secret.
    throw failed('it is not valid JSON');
  }
}

function read(path: string, allocation: string): Buffer {
  const own = namesBelow(allocation, path);
  if (own !== undefined) return readBelow(allocation, own.join('/'));
  const allocations = realpathSync(dirname(allocation));
  const check = (names: readonly string[]): void => {
    if (namesBelow(allocations, resolve('/', ...names)) !== undefined)
      throw new Error('it is outside of the allocation');
  };
  return readBelow('/', path, check);
}

function readBelow(root: string, path: string, check: (names: readonly string[]) => void = () => undefined): Buffer {
  const { entry } = using(Directory.open(root), (directory) => resolvePath(directory, path, { check }));
  return using(entry, () => readRegularSync(entry, MAX_PROFILE_BYTES));
}
