import type { Clock } from '@steppe/runtime';
import { withoutServiceVariables } from '@steppe/runtime/internal';
import { execFile, type ExecFileException } from 'node:child_process';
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
  (program, args, input) =>
    new Promise((resolve, reject) => {
      const fail = (problem: string): void => reject(new Error(`${program} ${problem}`));
      const child = execFile(
        program,
        [...args],
        { env: withoutServiceVariables({ ...process.env, ...environment }) },
        (error, stdout, stderr) => {
          timer.cancel();
          if (error === null) resolve(stdout);
          else fail(problemOf(error, input, [stdout, stderr]));
        },
      );
      const timer = clock.setTimer(TIMEOUT_MS, () => {
        child.kill('SIGKILL');
        fail(`did not answer for ${JSON.stringify(input)} within ${TIMEOUT_MS / 1_000} s`);
      });
      child.stdin?.on('error', () => undefined);
      child.stdin?.end(input);
    });

function problemOf({ code, signal, message }: ExecFileException, input: string, outputs: readonly string[]): string {
  if (code === 'ENOENT') return "is not in the agent's PATH";
  if (typeof code === 'string') return `cannot be run: ${message}`;
  const words = outputs
    // An answer with a secret must not reach the task's events.
    .filter((output) => !/"Secret"/i.test(output))
    .map((output) => output.trim().replace(/\s+/g, ' ').slice(0, MAX_OUTPUT_LENGTH))
    .filter((output) => output !== '');
  const end = typeof code === 'number' ? `exit code ${code}` : `signal ${signal}`;
  return `failed for ${JSON.stringify(input)} with ${end}${words.length === 0 ? '' : `: ${words.join('; ')}`}`;
}
