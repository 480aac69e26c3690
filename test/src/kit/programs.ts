import { deferCleanup, killProcessTrees, Program, type ProgramOptions } from '@steppe/testing';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** `server` is the program `steppe`, and `worker` is `steppe-worker`. */
export type App = 'server' | 'worker';

const CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));

/** Removes the variables that affect the agent or the command line. */
const CLEAN = Object.fromEntries(
  Object.keys(process.env)
    .filter((name) => /^(NOMAD|STEPPE|CONSUL|VAULT)_/.test(name))
    .map((name) => [name, undefined]),
);

/** The path of a built app, by default in this checkout. */
export const bundlePath = (app: App, checkout: string = CHECKOUT): string =>
  join(checkout, 'apps', app, 'dist/bundle/main.mjs');

export const steppePath = bundlePath('server');
export const workerPath = bundlePath('worker');

/** Runs a program in a clean environment. If it outlasts the test file, it is killed with its descendants. */
export function runProgram(file: string, args: readonly string[], options: ProgramOptions = {}): Program {
  if ([steppePath, workerPath].includes(file) && !existsSync(file))
    throw new Error(`${file} is missing; run "npm run build"`);
  const program = new Program(file, args, {
    ...options,
    environment: { ...CLEAN, ...options.environment },
  });
  deferCleanup(() => killWithDescendants(program));
  return program;
}

export function killWithDescendants(program: Program): void {
  if (!program.isRunning) return;
  killProcessTrees(({ pid }) => pid === program.pid);
  // Without `/proc`, no tree is found.
  program.kill('SIGKILL');
}

/** Runs `steppe ARGS` of the built app. */
export const steppe = (...args: readonly string[]): Program => runProgram(steppePath, args);

/** Runs `steppe-worker ARGS` of the built app. */
export const steppeWorker = (...args: readonly string[]): Program => runProgram(workerPath, args);

export interface CommandResult {
  readonly code: number | undefined;
  readonly text: string;
}

/** Runs a command to its end. */
export async function finished(program: Program): Promise<CommandResult> {
  const code = await program.exit;
  return { code, text: program.output };
}
