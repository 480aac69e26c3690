import type { ChildProcess } from 'node:child_process';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Clock } from '../clock/clock.js';
import { SystemClock } from '../clock/system-clock.js';
import { requireMounts } from '../files/mount-calls.js';
import { findRemoteCandidates } from '../files/remote-mounts.js';
import { abortable, raceDeadline, withDeadline } from '../waiting/abort-scope.js';
import { killGroup, startProgram, type ProgramOptions } from './start-program.js';

const MIB = 1_024 * 1_024;

export interface CaptureOptions extends ProgramOptions {
  /** `Infinity` if the signal has the deadline. */
  readonly timeoutMs: number;
  readonly clock?: Clock;
  readonly signal?: AbortSignal | undefined;
  /** Its standard input. A function gives that once the program has started. */
  readonly input?: string | Readable | ((pid: number) => Promise<string>);
  /** For a program that ends when its input does, and so with this process. */
  readonly keepsInputOpen?: boolean;
  /** More standard output is an error. Default: 1 MiB. */
  readonly maxOutputBytes?: number;
  /** Ends its children with it. It then has no terminal, and does not get the signals of this process's group. */
  readonly hasOwnGroup?: boolean;
  /** The time between SIGTERM and SIGKILL. Default: SIGKILL at once. */
  readonly graceMs?: number;
}

export interface Captured {
  readonly stdout: Buffer;
  /** The first MiB, trimmed. */
  readonly stderr: string;
  /** `null` after a signal. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** `undefined` if it has exited with status 0. */
  readonly failure: string | undefined;
}

/**
 * Runs a program until it exits. Rejects with the signal's reason, with the code `ETIMEDOUT`, or with the code of the
 * failed start. Errors quote nothing of its arguments and output, which may contain secrets.
 */
export function captureProgram(file: string, args: readonly string[], options: CaptureOptions): Promise<Captured> {
  const { timeoutMs, clock = new SystemClock(), signal: caller, cwd, env, argv0, uid, gid } = options;
  const { input, maxOutputBytes = MIB, hasOwnGroup = false, graceMs } = options;
  const reason = (): Error => withCode('ETIMEDOUT', `the program did not finish within ${timeoutMs / 1_000}s`);
  return withDeadline({ clock, timeoutMs, reason, signals: [caller] }, async (signal) => {
    // The search for a program blocks the thread that starts it.
    const remote = findRemoteCandidates(file, env['PATH'] ?? '');
    if (remote.length > 0) await abortable(requireMounts(...remote), signal);
    signal.throwIfAborted();
    const stdio = [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'] as const;
    const child = startProgram(file, args, { cwd, env, argv0, uid, gid, stdio, detached: hasOwnGroup });
    const kill = (name: NodeJS.Signals): void => void (hasOwnGroup ? killGroup(child.pid, name) : child.kill(name));
    const exited = new Promise<void>((resolve, reject) => {
      child.on('error', ({ code }: NodeJS.ErrnoException) => {
        reject(withCode(code, `the program cannot be started: ${code}`));
      });
      child.once('exit', () => {
        // A child that it has left behind would keep the output open.
        if (hasOwnGroup) kill('SIGKILL');
        resolve();
      });
    });
    try {
      const outputs = [readOutput(child.stdout, maxOutputBytes), readOutput(child.stderr, MIB, true)] as const;
      const [stdout, stderr] = await abortable(Promise.all([...outputs, exited, writeInput(child, options)]), signal);
      const end = { code: child.exitCode, signal: child.signalCode, failure: failureOf(child) };
      return { stdout, stderr: stderr.toString().trim(), ...end };
    } finally {
      if (isRunning(child) && graceMs !== undefined) {
        kill('SIGTERM');
        await raceDeadline({ clock, timeoutMs: graceMs }, () => exited).catch(() => undefined);
      }
      if (isRunning(child)) kill('SIGKILL');
      // A process that hangs in the kernel survives SIGKILL, and must not keep this one alive.
      child.unref();
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream?.destroy();
    }
  });
}

const withCode = (code: string | undefined, message: string): Error => Object.assign(new Error(message), { code });

const isRunning = ({ pid, exitCode, signalCode }: ChildProcess): boolean =>
  pid !== undefined && exitCode === null && signalCode === null;

function failureOf({ exitCode, signalCode }: ChildProcess): string | undefined {
  if (exitCode === null) return `the program was killed by ${signalCode}`;
  return exitCode === 0 ? undefined : `the program exited with status ${exitCode}`;
}

/** A program that stops reading says why with its exit status. */
async function writeInput({ stdin, pid }: ChildProcess, { input, keepsInputOpen }: CaptureOptions): Promise<void> {
  stdin?.on('error', () => undefined);
  if (!stdin || pid === undefined || input === undefined) return;
  if (typeof input === 'object') return void pipeline(input, stdin).catch(() => undefined);
  stdin.write(typeof input === 'string' ? input : await input(pid));
  if (keepsInputOpen !== true) stdin.end();
}

/** @param stream - missing if this process is out of file descriptors */
async function readOutput(stream: Readable | undefined, maxBytes: number, dropsRest = false): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of (stream ?? []) as AsyncIterable<Buffer>) {
    if (bytes < maxBytes) chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > maxBytes && !dropsRest) throw new Error(`the program printed more than ${maxBytes / MIB} MiB`);
  }
  return Buffer.concat(chunks);
}
