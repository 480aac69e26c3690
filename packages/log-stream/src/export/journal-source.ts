import { startProgram, withoutServiceVariables } from '@steppe/runtime/internal';
import { errorMessage, formatGoDuration } from '@steppe/values';
import type { ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { logStreamError } from '../errors.js';
import type { LogSource, LogSourceRequest } from './log-source.js';
import { validateServiceName } from './service-name.js';

const COMMAND = 'journalctl';
/** Maximum size of the error output to keep. */
const MAX_STDERR_BYTES = 64 * 1024;

export interface JournalSourceOptions {
  /** Only `linux` has a journal. */
  readonly platform: NodeJS.Platform;
  /** Environment of `journalctl`; its `PATH` is also used to find the program. Default: the agent's environment. */
  readonly env?: NodeJS.ProcessEnv;
}

type Journalctl = ChildProcessByStdio<null, Readable, Readable>;

/**
 * Reads the system journal of one unit with `journalctl`: all of its output, then what it printed to stderr. The process
 * never outlives the request.
 */
export class JournalSource implements LogSource {
  readonly name = 'service_name';
  readonly #options: JournalSourceOptions;

  constructor(options: JournalSourceOptions) {
    this.#options = options;
  }

  async open(
    { serviceName, sinceNanoseconds, follow }: LogSourceRequest,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<AsyncIterable<Uint8Array>> {
    const { platform, env } = this.#options;
    validateServiceName(serviceName);
    if (platform !== 'linux') {
      throw logStreamError(
        { code: 'JOURNALD_UNSUPPORTED', platform },
        'journald log monitoring only available on linux',
      );
    }
    signal.throwIfAborted();
    // Passed as separate arguments without a shell, because the name is untrusted.
    const args = [
      '-xu',
      serviceName,
      '--since',
      `${formatGoDuration(sinceNanoseconds)} ago`,
      ...(follow ? ['-f'] : []),
    ];
    const child = startProgram(COMMAND, args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: env ?? withoutServiceVariables(),
    });
    try {
      await once(child, 'spawn');
    } catch (error) {
      throw unavailable(error);
    }
    return readOutput(child, signal);
  }
}

function readOutput(child: Journalctl, signal: AbortSignal): AsyncIterable<Uint8Array> {
  const kill = (): void => void child.kill('SIGKILL');
  // Failing to kill a process that has already exited is not an error.
  child.on('error', () => undefined);
  signal.addEventListener('abort', kill, { once: true });
  if (signal.aborted) kill();
  const complaints: Buffer[] = [];
  let complaintBytes = 0;
  child.stderr.on('data', (piece: Buffer) => {
    if (complaintBytes >= MAX_STDERR_BYTES) return;
    complaints.push(piece);
    complaintBytes += piece.length;
  });
  const closed = new Promise<void>((resolve) => child.once('close', () => resolve()));
  return (async function* pieces() {
    try {
      yield* child.stdout as AsyncIterable<Uint8Array>;
      await closed;
      if (!signal.aborted) yield* complaints;
    } finally {
      signal.removeEventListener('abort', kill);
      kill();
    }
  })();
}

function unavailable(error: unknown): Error {
  const missing = (error as NodeJS.ErrnoException).code === 'ENOENT';
  const reason = missing ? 'executable file not found in $PATH' : errorMessage(error);
  return logStreamError({ code: 'JOURNALCTL_UNAVAILABLE', command: COMMAND }, `exec: "${COMMAND}": ${reason}`, error);
}
