import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { exclusiveStdio, withoutOomProtection } from '@steppe/runtime/internal';
import { spawn } from 'node:child_process';
import { dirname } from 'node:path';

const MAX_OUTPUT_BYTES = 1_024 * 1_024;

export interface ProgramResult {
  /** The JSON object that it has printed; `undefined` for any other output. */
  readonly reply: Readonly<Record<string, unknown>> | undefined;
  /** `undefined` if it has exited with status 0. */
  readonly failure: string | undefined;
}

/**
 * Runs a program until it exits or the signal aborts, and then kills its process group. Errors quote nothing of its
 * output, and its standard error is discarded, because both may contain secrets.
 */
export async function runProgram(
  file: string,
  args: readonly string[],
  { env, signal }: { readonly env: Readonly<Record<string, string>>; readonly signal: AbortSignal },
): Promise<ProgramResult> {
  signal.throwIfAborted();
  const child = withoutOomProtection(() =>
    spawn(file, args, { env, cwd: dirname(file), detached: true, stdio: exclusiveStdio(['ignore', 'pipe', 'ignore']) }),
  );
  const ended = new Promise<string | undefined>((resolve, reject) => {
    child.on('error', ({ code }: NodeJS.ErrnoException) => reject(new Error(`the program cannot be started: ${code}`)));
    child.once('exit', (status, name) => {
      // A child that it has left behind would keep the output open.
      killGroup(child.pid);
      if (status === null) resolve(`the program was killed by ${name}`);
      else resolve(status === 0 ? undefined : `the program exited with status ${status}`);
    });
  });
  const end = (): void => {
    if (child.exitCode === null && child.signalCode === null) killGroup(child.pid);
    // There is no stream if the agent is out of file descriptors.
    child.stdout?.destroy();
  };
  signal.addEventListener('abort', end, { once: true });
  try {
    const [failure, output] = await Promise.all([ended, readOutput(child.stdout ?? [])]);
    return { failure, reply: tryDecodeJson(JSON_OBJECT, output) };
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', end);
    end();
  }
}

async function readOutput(stream: AsyncIterable<Buffer> | readonly Buffer[]): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    bytes += chunk.length;
    if (bytes > MAX_OUTPUT_BYTES) throw new Error('the program printed more than 1 MiB');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The group has already exited.
  }
}
