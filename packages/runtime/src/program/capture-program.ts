import { spawn } from 'node:child_process';
import type { Environment } from '../files/user-directories.js';
import { exclusiveStdio } from './inheritable-descriptors.js';
import { withoutOomProtection } from './oom-protection.js';

const MAX_OUTPUT_BYTES = 1_024 * 1_024;

interface CaptureOptions {
  readonly env: Environment;
  readonly cwd?: string;
  readonly signal: AbortSignal;
  /** Gives its standard input, once it has started. */
  readonly input?: (pid: number) => Promise<string>;
  /** Default: standard error is discarded. */
  readonly keepsStderr?: boolean;
}

interface Captured {
  readonly stdout: Buffer;
  readonly stderr: string;
  /** `undefined` if it has exited with status 0. */
  readonly failure: string | undefined;
}

/**
 * Runs an operator's program until it exits or the signal aborts, and then kills its process group. Errors quote
 * nothing of its output, which may contain secrets.
 */
export async function captureProgram(
  file: string,
  args: readonly string[],
  { env, cwd, signal, input, keepsStderr = false }: CaptureOptions,
): Promise<Captured> {
  signal.throwIfAborted();
  const child = withoutOomProtection(() =>
    spawn(file, args, {
      env,
      cwd,
      detached: true,
      stdio: exclusiveStdio([input ? 'pipe' : 'ignore', 'pipe', keepsStderr ? 'pipe' : 'ignore']),
    }),
  );
  // A program that fails at once does not read its input.
  child.stdin?.on('error', () => undefined);
  const writeInput = async (): Promise<void> => {
    if (input !== undefined && child.pid !== undefined) child.stdin?.end(await input(child.pid));
  };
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
    child.stdin?.destroy();
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  signal.addEventListener('abort', end, { once: true });
  try {
    const [failure, stdout, stderr] = await Promise.all([
      ended,
      readOutput(child.stdout ?? []),
      readOutput(child.stderr ?? []),
      writeInput(),
    ]);
    return { failure, stdout, stderr: stderr.toString().trim() };
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', end);
    end();
  }
}

async function readOutput(stream: AsyncIterable<Buffer> | readonly Buffer[]): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    bytes += chunk.length;
    if (bytes > MAX_OUTPUT_BYTES) throw new Error('the program printed more than 1 MiB');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

export function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The group has already exited.
  }
}
