import type { ConnectionOptions } from '@steppe/api/node';
import { savedConnection } from '@steppe/setup';
import { saveLogin } from '@steppe/setup/internal';
import { errorMessage } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';

/** Options that the saved connection cannot hold, with their flags. */
const UNSAVED = [
  ['region', '-region'],
  ['caPath', '-ca-path'],
  ['clientCert', '-client-cert'],
  ['clientKey', '-client-key'],
  ['tlsSkipVerify', '-tls-skip-verify'],
] as const;

export const unsavedFlags = (connection: ConnectionOptions): readonly string[] =>
  UNSAVED.filter(([option]) => Boolean(connection[option])).map(([, flag]) => flag);

/**
 * Checks that a connection can be saved.
 * @returns a function that saves it with a token, reports that, and tells whether it succeeded
 */
export function tokenSaver(connection: ConnectionOptions, io: CliIo): (token: string, authMethod: string) => boolean {
  const { address, caCert, tlsServerName } = connection;
  const { environment } = io;
  if (!/^https?:\/\//.test(address)) throw new UsageError(`-save needs an http:// or https:// address, got ${address}`);
  // A file that cannot be read may still hold the only copy of a token.
  savedConnection(environment);
  const say = (line: string): void => io.writeError(`${line}\n`);
  const unsaved = unsavedFlags(connection);
  return (token, authMethod) => {
    try {
      const { file, backup } = saveLogin({ address, caCert, tlsServerName, token, authMethod }, environment);
      say(
        `Saved the token in ${file}.${backup === undefined ? '' : ` The previous connection is now in ${backup}; copy that back to use it again.`}`,
      );
    } catch (error) {
      say(`Error saving the token: ${errorMessage(error)}`);
      return false;
    }
    const variable = ['STEPPE_TOKEN', 'NOMAD_TOKEN'].find((name) => environment[name]);
    if (variable !== undefined) say(`Warning: ${variable} takes precedence over the saved token; unset it`);
    if (unsaved.length > 0) say(`Warning: not saved, so later commands still need: ${unsaved.join(', ')}`);
    return true;
  };
}
