import { programFile } from '@steppe/runtime';
import { startProgram } from '@steppe/runtime/internal';
import { isObject } from '@steppe/values/internal';
import { once } from 'node:events';
import { resolve } from 'node:path';
import type { CliIo } from '../../shared/cli-io.js';

const STDERR = 2;

/**
 * Runs a job file in TypeScript or JavaScript. It gets a process of its own, so that its output, timers and
 * `process.exit` do not affect the command.
 * @returns the job, as JSON text in the form of the API
 */
export async function evaluateJob(
  path: string,
  { environment, onInterrupt }: Pick<CliIo, 'environment' | 'onInterrupt'>,
): Promise<string> {
  const program = programFile({ packageName: '@steppe/cli', name: 'job-evaluator', from: import.meta.url });
  const child = startProgram(process.execPath, [program, resolve(path)], {
    env: environment,
    stdio: ['ignore', STDERR, STDERR, 'ipc'],
  });
  let outcome: Readonly<Record<string, unknown>> = {};
  child.on('message', (message) => {
    if (isObject(message)) outcome = { ...message, ...outcome };
  });
  // A busy child would not notice that its parent is gone.
  await once(child, 'close').finally(onInterrupt(() => child.kill('SIGKILL')));
  const { jobJson, jobProblem } = outcome;
  if (typeof jobProblem === 'string') throw new Error(jobProblem);
  if (typeof jobJson === 'string') return jobJson;
  throw new Error(`${path} ended with ${child.signalCode ?? `exit code ${child.exitCode}`} before it exported a job`);
}
