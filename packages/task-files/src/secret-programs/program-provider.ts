import { decodeValue, jsonMap } from '@steppe/domain/decoding/internal';
import type { ProvidedSecret, SecretProvider } from '@steppe/extension';
import { describeFailure } from '@steppe/extension/internal';
import { basename } from 'node:path';
import * as v from 'valibot';
import { stringsIn } from '../calls/task-caller.js';
import { askProgram, type ProgramResult } from './ask-program.js';

const FINGERPRINT = v.object({
  type: v.literal('secrets'),
  version: v.pipe(v.string(), v.regex(/^[\w.+-]{1,64}$/)),
  env: v.optional(v.array(v.string())),
});
const FINGERPRINT_PROBLEMS: ReadonlyMap<unknown, string> = new Map([
  ['version', 'its fingerprint has no valid "version"'],
  ['env', 'the "env" of its fingerprint is not a list of names'],
]);
const FAILURE = v.object({ error: v.pipe(v.string(), v.nonEmpty()), result: v.optional(v.unknown()) });
const SECRET = v.message(
  v.object({ result: jsonMap(v.string('the values of "result" must be strings')) }),
  'the output is not a JSON object with a "result" object',
);

/** The other variables of the agent may hold its credentials. */
const INHERITED = ['PATH', 'HOME'];

const inherited = (): Readonly<Record<string, string>> =>
  Object.fromEntries(INHERITED.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]]])));

export interface ProgramProvider extends Required<SecretProvider> {
  /** The variables that it accepts from jobs; `undefined` if its fingerprint does not say. */
  readonly variables: readonly string[] | undefined;
}

/** Asks a program for its fingerprint. Rejects if it is not a secret provider. */
export async function loadProgramProvider(file: string, signal: AbortSignal): Promise<ProgramProvider> {
  const env = { ...inherited(), CPI_OPERATION: 'fingerprint' };
  const { reply, failure } = await askProgram(file, ['fingerprint'], { env, signal });
  if (failure !== undefined) throw new Error(failure);
  const { version, env: accepted } = decodeValue(FINGERPRINT, reply, {
    describe: ([key]) => FINGERPRINT_PROBLEMS.get(key) ?? 'its fingerprint is not a JSON object with "type": "secrets"',
  });
  return {
    name: basename(file),
    version,
    variables: accepted,
    async read({ path, parameters }, call) {
      const variables = {
        ...parameters,
        ...inherited(),
        CPI_OPERATION: 'fetch',
        NOMAD_NAMESPACE: call.namespace,
        NOMAD_JOB_ID: call.jobId,
        NOMAD_JOB_PARENT_ID: call.parentJobId,
      };
      return secretIn(await askProgram(file, ['fetch', path], { env: variables, signal: call.signal }));
    },
  };
}

function secretIn({ reply, failure }: ProgramResult): ProvidedSecret {
  if (v.is(FAILURE, reply)) {
    const { error, result } = reply;
    throw new Error(`response contained error: "${describeFailure(new Error(error), stringsIn(result))}"`);
  }
  if (failure !== undefined) throw new Error(failure);
  return { values: decodeValue(SECRET, reply).result };
}
