import type { Clock } from '@steppe/runtime';
import { captureProgram, withoutServiceVariables, type Captured } from '@steppe/runtime/internal';
import type { CredentialSources } from './credentials.js';

export interface HelperContext {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
}

/** A helper may wait for a passphrase that nobody enters. */
const TIMEOUT_MS = 60_000;
const MAX_OUTPUT_LENGTH = 500;

/** Runs credential helpers. Their failures have the helper's own words, which the protocol puts on stdout. */
export const createHelperRunner =
  ({ environment, clock }: HelperContext): CredentialSources['run'] =>
  async (program, args, input) => {
    const env = withoutServiceVariables({ ...process.env, ...environment });
    const result = await captureProgram(program, args, { env, input, clock, timeoutMs: TIMEOUT_MS }).catch(
      ({ code, message }: NodeJS.ErrnoException) => {
        if (code === 'ENOENT') throw new Error(`${program} is not in the agent's PATH`);
        if (code !== 'ETIMEDOUT') throw new Error(`${program} cannot be run: ${message}`);
        throw new Error(`${program} did not answer for ${JSON.stringify(input)} within ${TIMEOUT_MS / 1_000} s`);
      },
    );
    if (result.code !== 0)
      throw new Error(`${program} failed for ${JSON.stringify(input)} with ${describeEnd(result)}`);
    return result.stdout.toString();
  };

function describeEnd({ code, signal, stdout, stderr }: Captured): string {
  const words = [stdout.toString(), stderr]
    // An answer with a secret must not reach the task's events.
    .filter((output) => !/"Secret"/i.test(output))
    .map((output) => output.trim().replace(/\s+/g, ' ').slice(0, MAX_OUTPUT_LENGTH))
    .filter((output) => output !== '');
  return `${code === null ? `signal ${signal}` : `exit code ${code}`}${words.length === 0 ? '' : `: ${words.join('; ')}`}`;
}
