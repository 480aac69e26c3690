import type { Clock, Random } from '@steppe/runtime';
import { AbortScope, backoffMs, WakeableSleep } from '@steppe/runtime/internal';
import { AccessDenied, WAIT_MS, type BlockingRead, type Versioned } from './service-source.js';

/** Limits the reads of something that changes all the time. */
const MIN_INTERVAL_MS = 100;
/** A read that takes this much longer than it should has lost its server. */
const GRACE_MS = 15_000;
/** How long queries wait for the first read; resolvers give up after 5 seconds. */
const FIRST_READ_MS = 2_000;
const RETRY = { baseMs: 500, maxMs: 4_000 };

export interface WatchDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** The pause after a read that has succeeded. */
  readonly pauseMs?: () => number;
  /** Called after each read, with its error if it has failed. */
  readonly onRead?: (error?: unknown) => void;
}

/** Keeps a value current with blocking reads, and keeps the last one while they fail. */
export class Watch<T> {
  /** Resolves when the first read has ended, or has taken too long. */
  readonly ready: Promise<void>;
  readonly #deps: WatchDeps;
  readonly #stopped = new AbortController();
  readonly #pause: WakeableSleep;
  #attempt: AbortScope | undefined;
  #markReady: () => void = () => undefined;
  #index = 0;
  #value: T | undefined;
  #failures = 0;

  constructor(read: (options: BlockingRead) => Promise<Versioned<T>>, deps: WatchDeps) {
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
    this.ready = new Promise((resolve) => {
      const timer = deps.clock.setTimer(FIRST_READ_MS, resolve);
      this.#markReady = () => {
        timer.cancel();
        resolve();
      };
    });
    void this.#run(read);
  }

  /** `undefined` until a read succeeds, and after access was denied. */
  get value(): T | undefined {
    return this.#value;
  }

  get isStale(): boolean {
    return this.#failures > 0;
  }

  /** Reads again without waiting for a change, because the token or the meaning of indexes has changed. */
  refresh(): void {
    this.#index = 0;
    this.#attempt?.abort();
    this.#pause.wake();
  }

  stop(): void {
    this.#stopped.abort();
    this.refresh();
    this.#markReady();
  }

  async #run(read: (options: BlockingRead) => Promise<Versioned<T>>): Promise<void> {
    const { random, pauseMs = (): number => MIN_INTERVAL_MS } = this.#deps;
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      await this.#readOnce(read);
      await this.#pause.wait(this.#failures === 0 ? pauseMs() : backoffMs(RETRY, this.#failures, random.next()));
    }
  }

  async #readOnce(read: (options: BlockingRead) => Promise<Versioned<T>>): Promise<void> {
    const { clock, onRead } = this.#deps;
    const timeoutMs = (this.#index > 0 ? WAIT_MS : 0) + GRACE_MS;
    const attempt = new AbortScope({ clock, timeoutMs, reason: () => new Error('no server responded in time') });
    this.#attempt = attempt;
    try {
      const { value, index } = await read({ index: this.#index, signal: attempt.signal });
      attempt.signal.throwIfAborted();
      this.#value = value;
      this.#index = Math.max(1, index);
      this.#failures = 0;
      onRead?.();
    } catch (error) {
      if (attempt.signal.aborted && !attempt.isExpired) return;
      if (error instanceof AccessDenied) this.#value = undefined;
      this.#index = 0;
      this.#failures += 1;
      onRead?.(attempt.isExpired ? attempt.signal.reason : error);
    } finally {
      attempt.release();
    }
    this.#markReady();
  }
}
