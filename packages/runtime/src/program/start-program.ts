import { spawn, spawnSync, type ChildProcessByStdio, type SpawnOptions } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import type { Environment } from '../files/user-directories.js';
import { exclusiveStdio } from './inheritable-descriptors.js';
import { withoutOomProtection } from './oom-protection.js';

type Slot = 'pipe' | 'ignore' | 'inherit' | 'ipc' | number;
type Stdio = readonly [Slot, Slot, Slot, ...Slot[]];
type StreamOf<S, Stream> = S extends 'pipe' ? Stream : null;

export interface ProgramOptions extends Pick<SpawnOptions, 'argv0' | 'cwd' | 'uid' | 'gid'> {
  /** Required, because the environment of this process may contain secrets. */
  readonly env: Environment;
}

interface StartOptions<S> extends ProgramOptions, Pick<SpawnOptions, 'detached' | 'serialization' | 'shell'> {
  readonly stdio: S;
  /** For the agent's own helpers, which are needed as much as the agent. */
  readonly keepsOomProtection?: boolean;
}

/**
 * Starts a program whose streams and end the caller looks after. It gets no other open file of this process. Use
 * `captureProgram` for one that only answers and exits.
 */
export function startProgram<const S extends Stdio>(
  file: string,
  args: readonly string[],
  { stdio, keepsOomProtection = false, ...options }: StartOptions<S>,
): ChildProcessByStdio<StreamOf<S[0], Writable>, StreamOf<S[1], Readable>, StreamOf<S[2], Readable>> {
  const start = (): unknown => spawn(file, args, { ...options, windowsHide: true, stdio: exclusiveStdio([...stdio]) });
  return (keepsOomProtection ? start() : withoutOomProtection(start)) as never;
}

const SYNC_TIMEOUT_MS = 30_000;

/**
 * Blocks the thread until a system tool has exited, so the tool must touch no path that a user has chosen.
 * @returns its standard output. @throws an `Error` if it fails
 */
export function runProgramSync(
  file: string,
  args: readonly string[],
  { stdin = 'ignore', ...options }: ProgramOptions & { readonly stdin?: 'inherit' | 'ignore' },
): string {
  const { status, signal, stdout, stderr, error } = spawnSync(file, args, {
    ...options,
    stdio: exclusiveStdio([stdin, 'pipe', 'pipe']),
    encoding: 'utf8',
    timeout: SYNC_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  if (status === 0) return stdout;
  throw error ?? new Error(stderr.trim() || `${file} ended with ${signal ?? `exit code ${status}`}`);
}

/** Signals the process group that a process leads. @returns false if the group has exited, or may not be signalled */
export function killGroup(pid: number | undefined, signal: NodeJS.Signals | 0 = 'SIGKILL'): boolean {
  // 0 would signal our own group, and 1 every process.
  if (pid === undefined || pid <= 1) return false;
  try {
    return process.kill(process.platform === 'win32' ? pid : -pid, signal);
  } catch {
    return false;
  }
}
