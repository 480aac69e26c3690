import type { ChildProcessByStdio } from 'node:child_process';
import { resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { startProgram } from './start-program.js';

interface Helper {
  /** The name in process lists. */
  readonly title: string;
  readonly nodeFlags: readonly string[];
  readonly program: string;
  /** The working directory, and the only argument of the program. */
  readonly directory: string;
  /** Default: empty. The agent's environment may contain secrets. */
  readonly env?: Readonly<Record<string, string>>;
  readonly stderr?: 'pipe';
}

/**
 * Starts a Node.js program that outlives the agent. It has its title and working directory before its code runs, so
 * `steppe leave` also finds a helper that is still starting.
 */
export function spawnHelper(helper: Helper): ChildProcessByStdio<null, Readable, Readable | null> {
  const { title, nodeFlags, program, env = {}, stderr = 'ignore' } = helper;
  const directory = resolve(helper.directory);
  return startProgram(process.execPath, [...nodeFlags, resolve(program), directory], {
    argv0: title,
    cwd: directory,
    detached: true,
    stdio: ['ignore', 'pipe', stderr],
    env,
    keepsOomProtection: true,
  });
}
