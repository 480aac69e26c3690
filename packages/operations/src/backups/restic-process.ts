import { onAbort, startProgram, type Environment } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { pipeline } from 'node:stream/promises';
import { checkRepository, variablesIn, type Repository } from './repository.js';

export type Chunks = AsyncIterable<Uint8Array>;

export interface ResticOptions {
  /**
   * The environment of this process. restic inherits only the variables that it needs to find programs, proxies and
   * CAs.
   */
  readonly environment: Environment;
  readonly signal?: AbortSignal | undefined;
}

const PROXY_VARIABLES = ['HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'].flatMap((name) => [name, name.toLowerCase()]);
const INHERITED = ['PATH', 'TMPDIR', 'TEMP', 'SystemRoot', 'SSL_CERT_FILE', 'SSL_CERT_DIR', ...PROXY_VARIABLES];
const MAX_MESSAGES = 8_000;
/** The time in which an interrupted restic can remove its lock. */
const GRACE_MS = 5_000;
/** restic repeats a request for minutes, even if the storage has refused it. */
const RETRY = / returned error, retrying after [\w.\u00B5]{1,30}: (.{0,1000})\n/g;
const REFUSAL =
  /access denied|signature|access key|bucket does not exist|free drive|insufficient storage|quota|cap exceeded/i;
const MAX_FUTILE_RETRIES = 3;

export class ResticFailure extends Error {
  /** @param output - the end of what restic has printed to its standard error */
  constructor(
    message: string,
    readonly output: string,
  ) {
    super(message);
  }
}

interface Call extends ResticOptions {
  readonly input?: Chunks | undefined;
  /** The first call to a repository gives up after a few errors of any kind, because the address may be wrong. */
  readonly isFirst?: boolean;
}

/** Runs restic, and yields its output. Throws instead of ending unless restic succeeds, and has got all of `input`. */
export async function* streamRestic(
  repository: Repository,
  args: readonly string[],
  { environment, signal, input, isFirst = false }: Call,
): Chunks {
  checkRepository(repository);
  signal?.throwIfAborted();
  const env = {
    ...variablesIn(environment, INHERITED),
    ...variablesIn(repository.credentials),
    // restic's manual recommends this setting for machines with little memory.
    GOGC: '20',
    // restic sizes its pools of workers, and so its memory, by this number, which defaults to that of the cores.
    GOMAXPROCS: '2',
    RESTIC_REPOSITORY: repository.url,
    RESTIC_PASSWORD: repository.passphrase,
  };
  const child = startProgram('restic', ['--no-cache', '--quiet', ...args], { env, stdio: ['pipe', 'pipe', 'pipe'] });
  let failure: unknown;
  let killTimer: NodeJS.Timeout | undefined;
  const stop = (reason: unknown): void => {
    failure ??= reason;
    if (child.kill('SIGINT')) killTimer ??= setTimeout(() => child.kill('SIGKILL'), GRACE_MS);
    child.stdin.destroy();
    // A reader has no lock to remove, and would wait until somebody takes its output.
    if (args.includes('--no-lock')) child.stdout.destroy();
  };
  const closed = new Promise<number | null>((resolve) => child.once('close', resolve));
  child.on('error', (error: NodeJS.ErrnoException) => void (failure ??= startError(error)));
  let messages = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    messages = `${messages}${text}`.slice(-MAX_MESSAGES);
    const causes = Array.from(messages.matchAll(RETRY), ([, each = '']) => each);
    const cause = causes.filter((each) => isFirst || REFUSAL.test(each))[MAX_FUTILE_RETRIES - 1];
    if (cause !== undefined) stop(new Error(oneLine(cause)));
  });
  let hasAllInput = input === undefined;
  async function* watched(): Chunks {
    try {
      yield* input ?? [];
      hasAllInput = true;
    } catch (error) {
      stop(error);
    }
  }
  // If restic stops reading, its own message says why.
  pipeline(watched(), child.stdin).catch(() => undefined);
  const release = onAbort(signal, stop);
  try {
    yield* child.stdout;
    const code = await closed;
    if (code !== 0 || !hasAllInput || failure !== undefined)
      throw new ResticFailure(causeIn(messages) || `restic ended early (${child.signalCode ?? code})`, messages);
  } catch (error) {
    throw failure ?? error;
  } finally {
    release();
    stop(undefined);
    await closed;
    clearTimeout(killTimer);
  }
}

const startError = (cause: NodeJS.ErrnoException): Error =>
  new Error(
    cause.code === 'ENOENT'
      ? 'restic is not installed on this machine. On Debian and Ubuntu, run `apt-get install restic`'
      : `restic cannot be started: ${cause.code}`,
    { cause },
  );

/** Leaves out retries, and the question that restic asks after any failed first request. */
function causeIn(messages: string): string {
  const [text = ''] = messages.split('Is there a repository at the following location?', 1);
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !line.includes('retrying after'));
  return oneLine(lines.slice(-4).join('; ').replaceAll('Fatal: ', ''));
}
