import type { Clock, Timer } from '@steppe/runtime';
import { AbortScope, onAbort, exclusiveStdio, withoutOomProtection } from '@steppe/runtime/internal';
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';

export interface ProcessOptions {
  readonly environment: Readonly<Record<string, string>>;
  /** Its standard input, which stays open until the program ends, or until this process does. */
  readonly input: string;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  readonly clock: Clock;
}

export interface ProcessResult {
  /** `null` after a signal. */
  readonly code: number | null;
  readonly output: string;
  readonly problems: string;
}

/** Grace period between SIGTERM and SIGKILL. */
const GRACE_MS = 3_000;

/**
 * Runs a program until it exits. Rejects if it cannot be started, on timeout, and when the signal aborts; its process
 * group is then killed.
 */
export async function runProcess(
  [program, ...args]: readonly [string, ...string[]],
  { environment, input, timeoutMs, signal, clock }: ProcessOptions,
): Promise<ProcessResult> {
  signal?.throwIfAborted();
  // In its own process group, so that its children can be killed with it.
  const child = withoutOomProtection(() =>
    spawn(program, args, { env: environment, detached: true, stdio: exclusiveStdio(['pipe', 'pipe', 'pipe']) }),
  );
  const reason = (): Error => new Error(`${program} took too long`);
  const scope = new AbortScope({ clock, timeoutMs, reason, signals: [signal] });
  let grace: Timer | undefined;
  onAbort(scope.signal, () => {
    signalGroup(child.pid, 'SIGTERM');
    grace = clock.setTimer(GRACE_MS, () => signalGroup(child.pid, 'SIGKILL'));
  });
  try {
    // A program that fails at once does not read its input.
    child.stdin.on('error', () => undefined).write(input);
    const ended = new Promise<number | null>((resolve, reject) => child.once('error', reject).once('close', resolve));
    const [code, output, problems] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
    signal?.throwIfAborted();
    scope.signal.throwIfAborted();
    return { code, output, problems };
  } finally {
    grace?.cancel();
    scope.release();
  }
}

function signalGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal);
  } catch {
    // The group has already exited.
  }
}
