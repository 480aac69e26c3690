import { errorMessage, SteppeError } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { userDirectory, type Environment } from '@steppe/runtime/internal';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { systemCode } from '../errors.js';

/** How to reach a cluster. The names are those of the options of `createClient` in `@steppe/api/node`. */
export interface SavedConnection {
  readonly address: string;
  /** Path of the CA's certificate. */
  readonly caCert: string;
  readonly tlsServerName: string;
  /** Empty if there is none. Send it only to `address`. */
  readonly token: string;
}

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
    // The message of a syntax error quotes the text, which has the token.
    const reason = (error as Error).name === 'SyntaxError' ? 'it is not valid JSON' : errorMessage(error);
    throw new SteppeError(
      { code: 'SAVED_CONNECTION_INVALID', file },
      `The saved connection ${file} cannot be used: ${reason}. Correct or delete the file, or pass -address.`,
    );
  }
}

/** A process that has switched users often keeps a `HOME` that it cannot enter. */
const isForeignHome = (error: unknown, file: string): boolean => systemCode(error) === 'EACCES' && !existsSync(file);

/** It has no schema, because every command reads this file, and loading Valibot would delay their start. */
function decode(text: string, directory: string): SavedConnection {
  const stored: unknown = JSON.parse(text);
  const fields = isObject(stored) ? stored : {};
  const field = (name: keyof SavedConnection): string => {
    const value = fields[name] ?? '';
    if (typeof value !== 'string') throw new Error(`"${name}" must be a string`);
    return value;
  };
  const address = field('address');
  if (!/^https?:\/\//.test(address) || !URL.canParse(address)) throw new Error('"address" must be a URL');
  const caCert = field('caCert') === '' ? '' : resolve(directory, field('caCert'));
  if (caCert !== '' && !existsSync(caCert)) throw new Error(`its CA ${caCert} is missing`);
  return { address, caCert, tlsServerName: field('tlsServerName'), token: field('token') };
}
