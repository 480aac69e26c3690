import { decodeValue } from '@steppe/domain/decoding/internal';
import { errorMessage, SteppeError } from '@steppe/values';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import * as v from 'valibot';
import { systemCode } from '../errors.js';
import type { Environment } from '../plan/user-directories.js';
import { userDirectory } from '../plan/user-directories.js';

/** How to reach a cluster. The names are those of the options of `createClient` in `@steppe/api/node`. */
export interface SavedConnection {
  readonly address: string;
  /** Path of the CA's certificate. */
  readonly caCert: string;
  readonly tlsServerName: string;
  /** Empty if there is none. Send it only to `address`. */
  readonly token: string;
}

const NO_URL = '"address" must be a URL';
const TEXT = v.nullish(v.string(), '');
const CONNECTION_FILE = v.pipe(
  v.string(),
  v.parseJson(undefined, 'it is not valid JSON'),
  v.object({ address: TEXT, caCert: TEXT, tlsServerName: TEXT, token: TEXT }, NO_URL),
);

export function connectionFile(environment: Environment): string | undefined {
  const directory = userDirectory('XDG_CONFIG_HOME', environment);
  return directory === undefined ? undefined : join(directory, 'connection.json');
}

/**
 * The connection that `steppe init`, `steppe join` or `steppe login -save` has saved for the user of an environment, if any.
 * @throws SAVED_CONNECTION_INVALID
 */
export function savedConnection(environment: Environment): SavedConnection | undefined {
  const file = connectionFile(environment);
  if (file === undefined) return undefined;
  try {
    return decode(readFileSync(file, 'utf8'), dirname(file));
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(systemCode(error) ?? '') || isForeignHome(error, file)) return undefined;
    throw new SteppeError(
      { code: 'SAVED_CONNECTION_INVALID', file },
      `The saved connection ${file} cannot be used: ${errorMessage(error)}. Correct or delete the file, or pass -address.`,
    );
  }
}

/** A process that has switched users often keeps a `HOME` that it cannot enter. */
const isForeignHome = (error: unknown, file: string): boolean => systemCode(error) === 'EACCES' && !existsSync(file);

function decode(text: string, directory: string): SavedConnection {
  const saved = decodeValue(CONNECTION_FILE, text, { describe: ([name]) => `"${name}" must be a string` });
  if (!/^https?:\/\//.test(saved.address) || !URL.canParse(saved.address)) throw new Error(NO_URL);
  const caCert = saved.caCert === '' ? '' : resolve(directory, saved.caCert);
  if (caCert !== '' && !existsSync(caCert)) throw new Error(`its CA ${caCert} is missing`);
  return { ...saved, caCert };
}
