import type { Clock } from '@steppe/runtime';
import { FairSemaphore } from '@steppe/runtime/internal';
import { loginError } from './errors.js';

/** Concurrent logins: in total, of one auth method, and of one source with that method. */
const RUNNING = [128, 16, 4];
const MAX_WAITING = 512;
const MAX_WAIT_MS = 20_000;

interface Turn {
  readonly authMethod: string;
  /** The IP address of the caller. */
  readonly address: string;
  readonly signal: AbortSignal;
}

/**
 * Bounds the work of callers without a token. Auth methods and sources take turns, and a full queue drops the newest
 * request of the source that has the most, so a flood mainly delays itself.
 */
export class LoginQueue {
  readonly #clock: Clock;
  readonly #semaphore = new FairSemaphore(RUNNING);
  /** By source, oldest first. */
  readonly #waiting = new Map<string, Set<() => void>>();
  #length = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @throws LOGINS_OVERLOADED */
  async run<T>({ authMethod, address, signal }: Turn, work: () => Promise<T>): Promise<T> {
    const source = sourceOf(address);
    const dropped = new AbortController();
    const drop = (): void => {
      leave();
      dropped.abort(loginError('LOGINS_OVERLOADED'));
    };
    const timer = this.#clock.setTimer(MAX_WAIT_MS, drop);
    const leave = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', drop);
      this.#remove(source, drop);
    };
    this.#add(source, drop);
    if (signal.aborted) drop();
    else signal.addEventListener('abort', drop);
    const result = this.#semaphore.run(
      [authMethod, source],
      () => {
        leave();
        return work();
      },
      dropped.signal,
    );
    if (this.#length > MAX_WAITING) this.#dropOne();
    return result;
  }

  #add(source: string, drop: () => void): void {
    this.#waiting.set(source, (this.#waiting.get(source) ?? new Set()).add(drop));
    this.#length += 1;
  }

  #remove(source: string, drop: () => void): void {
    const queue = this.#waiting.get(source);
    if (queue?.delete(drop) !== true) return;
    this.#length -= 1;
    if (queue.size === 0) this.#waiting.delete(source);
  }

  #dropOne(): void {
    const longest = [...this.#waiting.values()].reduce((a, b) => (a.size > b.size ? a : b));
    [...longest].at(-1)?.();
  }
}

/** One machine often has a whole IPv6 network of 64 bits. */
function sourceOf(address: string): string {
  if (address.includes('.')) return address.replace(/^::ffff:/, '');
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':').filter((group) => group !== ''));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  return [...head, ...zeros, ...tail].slice(0, 4).join(':');
}
