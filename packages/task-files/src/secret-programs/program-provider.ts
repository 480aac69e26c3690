import type { ProvidedSecret, SecretProvider } from '@steppe/extension';
import { describeFailure } from '@steppe/extension/internal';
import { isObject } from '@steppe/values/internal';
import { basename } from 'node:path';
import { stringsIn } from '../calls/task-caller.js';
import type { ProgramResult } from './run-program.js';
import { runProgram } from './run-program.js';

const VERSION = /^[\w.+-]{1,64}$/;
/** The other variables of the agent may hold its credentials. */
const INHERITED = ['PATH', 'HOME'];

const inherited = (): Readonly<Record<string, string>> =>
  Object.fromEntries(INHERITED.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]]])));

/** Asks a program for its fingerprint. Rejects if it is not a secret provider. */
export async function programProvider(file: string, signal: AbortSignal): Promise<Required<SecretProvider>> {
  const env = { ...inherited(), CPI_OPERATION: 'fingerprint' };
  const { reply, failure } = await runProgram(file, ['fingerprint'], { env, signal });
  if (failure !== undefined) throw new Error(failure);
  if (reply?.['type'] !== 'secrets') throw new Error('its fingerprint is not a JSON object with "type": "secrets"');
  const { version } = reply;
  if (typeof version !== 'string' || !VERSION.test(version)) throw new Error('its fingerprint has no valid "version"');
  return {
    name: basename(file),
    version,
    async read({ path, parameters }, call) {
      const variables = {
        ...parameters,
        ...inherited(),
        CPI_OPERATION: 'fetch',
        NOMAD_NAMESPACE: call.namespace,
        NOMAD_JOB_ID: call.jobId,
        NOMAD_JOB_PARENT_ID: call.parentJobId,
      };
      return secretIn(await runProgram(file, ['fetch', path], { env: variables, signal: call.signal }));
    },
  };
}

function secretIn({ reply, failure }: ProgramResult): ProvidedSecret {
  const { result, error } = reply ?? {};
  if (typeof error === 'string' && error !== '') {
    throw new Error(`response contained error: "${describeFailure(new Error(error), stringsIn(result))}"`);
  }
  if (failure !== undefined) throw new Error(failure);
  if (!isObject(result)) throw new Error('the output is not a JSON object with a "result" object');
  const values = Object.entries(result).map(([key, value]) => {
    if (typeof value !== 'string') throw new Error('the values of "result" must be strings');
    return [key, value] as const;
  });
  return { values: Object.fromEntries(values) };
}
