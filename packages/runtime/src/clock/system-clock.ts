import type { Clock, Timer } from './clock.js';

/** Timers of Node.js fire immediately if they are longer than this, which is 24.8 days. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Real time. As in Node.js, a pending timer keeps the process alive, so callers must cancel their timers. */
export class SystemClock implements Clock {
  readonly #keepsAlive: boolean;

  /** @param options - with `keepsAlive: false`, the process can exit while timers are pending */
  constructor({ keepsAlive = true }: { readonly keepsAlive?: boolean } = {}) {
    this.#keepsAlive = keepsAlive;
  }

  now(): number {
    // Not `performance.timeOrigin + performance.now()`, which ignores changes of the system clock.
    return Date.now();
  }

  monotonic(): number {
    return performance.now();
  }

  setTimer(ms: number, callback: () => void): Timer {
    const wait = (leftMs: number): NodeJS.Timeout =>
      this.#hold(
        leftMs <= MAX_TIMER_MS
          ? setTimeout(callback, leftMs)
          : setTimeout(() => (timer = wait(leftMs - MAX_TIMER_MS)), MAX_TIMER_MS),
      );
    let timer = wait(ms);
    return { cancel: () => clearTimeout(timer) };
  }

  setTicker(ms: number, callback: () => void): Timer {
    if (ms > MAX_TIMER_MS) return this.#setLongTicker(ms, callback);
    const timer = this.#hold(setInterval(callback, ms));
    return { cancel: () => clearInterval(timer) };
  }

  #hold(timer: NodeJS.Timeout): NodeJS.Timeout {
    return this.#keepsAlive ? timer : timer.unref();
  }

  #setLongTicker(ms: number, callback: () => void): Timer {
    const tick = (): void => {
      timer = this.setTimer(ms, tick);
      callback();
    };
    let timer = this.setTimer(ms, tick);
    return { cancel: () => timer.cancel() };
  }
}
