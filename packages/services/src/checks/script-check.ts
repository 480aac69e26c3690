import type { TaskHookContext } from '@steppe/client';
import type { ServiceCheck } from '@steppe/domain/internal';
import { onAbort } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Readable } from 'node:stream';
import { boundedInterpolation } from '../registration/offered-service.js';
import { failed, type CheckOutcome } from './check-outcome.js';

/** Bytes of output that are kept. */
const MAX_OUTPUT = 4_096;
/** Bytes of output at which a script is killed, because the agent has to read them all. */
const MAX_READ = 4 * 1_024 * 1_024;

/**
 * Executes the command of a check in its task: 0 is a success, 1 a warning, everything else a failure.
 * @param check - before interpolation: the command sees the variables of that task, even for a group service
 */
export async function runScriptCheck(
  check: ServiceCheck,
  task: TaskHookContext,
  { signal }: { readonly signal: AbortSignal },
): Promise<CheckOutcome> {
  try {
    const command = [check.command, ...check.args].map(boundedInterpolation(task));
    const running = await task.execute({ command, hasTerminal: false });
    const kill = (): void => void running.kill().catch(() => undefined);
    const unsubscribe = onAbort(signal, kill);
    running.stdin.end();
    let read = 0;
    const onRead = (bytes: number): void => {
      if (read <= MAX_READ && read + bytes > MAX_READ) kill();
      read += bytes;
    };
    const [stdout, stderr, exitCode] = await Promise.all([
      readBeginning(running.stdout, onRead),
      readBeginning(running.stderr, onRead),
      running.exitCode,
    ]).finally(unsubscribe);
    if (signal.aborted) return failed(`nomad: ${check.command} took longer than ${check.timeoutMs / 1_000}s`);
    if (read > MAX_READ) return failed(`nomad: ${check.command} wrote more than ${MAX_READ} bytes`);
    const status = exitCode === 0 ? 'success' : exitCode === 1 ? 'warning' : 'failure';
    return { status, statusCode: 0, output: stdout + stderr };
  } catch (error) {
    return failed(`nomad: ${errorMessage(error)}`);
  }
}

/** Drains the stream, and returns its first bytes. */
async function readBeginning(stream: Readable, onRead: (bytes: number) => void): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    if (length < MAX_OUTPUT) chunks.push(chunk);
    length += chunk.length;
    onRead(chunk.length);
  }
  return Buffer.concat(chunks).subarray(0, MAX_OUTPUT).toString('utf8');
}
