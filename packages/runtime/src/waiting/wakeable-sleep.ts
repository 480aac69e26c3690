import type { Clock } from '../clock/clock.js';

/** A sleep that other code can interrupt. A wake-up between two waits makes the next one return immediately. */
export class WakeableSleep {
  readonly #clock: Clock;
  #woken = false;
  #end: (() => void) | undefined;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /**
   * Resolves on {@link WakeableSleep.wake} or after `ms`; immediately for 0. Only one caller may wait at a time.
   * @param ms - by default, only a wake-up ends the wait
   */
  async wait(ms = Number.POSITIVE_INFINITY): Promise<void> {
    if (ms > 0 && !this.#woken) {
      await new Promise<void>((resolve) => {
        const timer = ms === Number.POSITIVE_INFINITY ? undefined : this.#clock.setTimer(ms, resolve);
        this.#end = () => {
          timer?.cancel();
          resolve();
        };
      });
    }
    this.#end = undefined;
    this.#woken = false;
  }

  wake(): void {
    this.#woken = true;
    this.#end?.();
  }
}
