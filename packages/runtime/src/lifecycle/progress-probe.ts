import { randomBytes } from 'node:crypto';
import { open } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { Logger } from '../logger/logger.js';

/** What has stopped. */
type Stall = 'THREAD_POOL_STALLED' | 'STORAGE_STALLED';

interface ProgressProbeOptions {
  /** Where the role stores its data. */
  readonly directories: readonly string[];
  readonly onChange?: () => void;
  readonly tickMs?: number;
}

/** Counting ticks, a process that was suspended does not take the lost time for a stall. */
const TICK_MS = 5_000;
const STALLED_TICKS = 6;
/** An idle disk is written to only at every third tick. */
const STORAGE_TICKS = 3;

const MESSAGES: Readonly<Record<Stall, string>> = {
  THREAD_POOL_STALLED:
    'the thread pool of the agent has done no work for 30 s: a disk, a mount or an extension blocks it',
  STORAGE_STALLED: 'a write to the data directory has not finished for 30 s: its disk or file server has stalled',
};

/** Notices that the thread pool or a disk has stopped. It deals with the real process, so it uses the system's time. */
export class ProgressProbe {
  readonly #options: ProgressProbeOptions;
  readonly #logger: Logger;
  /** The tick at which each outstanding probe began. */
  readonly #begunAt = new Map<Stall, number>();
  #ticks = 0;
  #ticker: NodeJS.Timeout | undefined;
  #stall: Stall | undefined;

  constructor(options: ProgressProbeOptions, { logger }: { readonly logger: Logger }) {
    this.#options = options;
    this.#logger = logger;
  }

  get problem(): { readonly code: Stall; readonly message: string } | undefined {
    return this.#stall && { code: this.#stall, message: MESSAGES[this.#stall] };
  }

  start(): void {
    this.#ticker ??= setInterval(() => this.#tick(), this.#options.tickMs ?? TICK_MS).unref();
  }

  stop(): void {
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  #tick(): void {
    this.#ticks += 1;
    this.#probe('THREAD_POOL_STALLED', () => promisify(randomBytes)(1));
    if (this.#ticks % STORAGE_TICKS === 0) this.#probe('STORAGE_STALLED', () => touchAll(this.#options.directories));
    this.#judge();
  }

  #probe(kind: Stall, work: () => Promise<unknown>): void {
    if (this.#begunAt.has(kind)) return;
    this.#begunAt.set(kind, this.#ticks);
    const end = (): void => {
      this.#begunAt.delete(kind);
      this.#judge();
    };
    // An error is an answer too. The writes that it affects report it.
    work().then(end, end);
  }

  #judge(): void {
    const isStalled = (kind: Stall): boolean => this.#ticks - (this.#begunAt.get(kind) ?? this.#ticks) >= STALLED_TICKS;
    const stall = (['THREAD_POOL_STALLED', 'STORAGE_STALLED'] as const).find(isStalled);
    if (stall === this.#stall || this.#ticker === undefined) return;
    this.#stall = stall;
    if (stall === undefined) this.#logger.info('the agent makes progress again');
    else this.#logger.error(MESSAGES[stall], { directories: this.#options.directories.join(',') });
    this.#options.onChange?.();
  }
}

/** Changing a time and flushing it reaches the device, and leaves no file behind. */
async function touchAll(directories: readonly string[]): Promise<void> {
  for (const path of directories) {
    const directory = await open(path).catch(() => undefined);
    try {
      await directory?.utimes(new Date(), new Date());
      await directory?.sync();
    } finally {
      await directory?.close();
    }
  }
}
