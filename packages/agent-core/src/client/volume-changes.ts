import type { Clock } from '@steppe/runtime';
import { onAbort, WakeableSleep } from '@steppe/runtime/internal';

/** Lets a node's poll for allocations also wait for its host volumes, because each waiting call costs a server memory. */
export class VolumeChanges {
  readonly #clock: Clock;
  readonly #sleep: WakeableSleep;
  /**
   * The latest stamp of the volumes. It is empty until the first reply, and `undefined` while no poll reports changes,
   * as after a failure.
   */
  #stamp: string | undefined;
  #hasAsked = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#sleep = new WakeableSleep({ clock });
  }

  /** @returns the stamp for the next poll */
  beginPoll(): string {
    if (!this.#hasAsked) this.#stamp = '';
    this.#hasAsked = true;
    return this.#stamp ?? '';
  }

  /** @param stamp - `undefined` if the poll has failed */
  endPoll(stamp: string | undefined): void {
    if (stamp !== this.#stamp) this.#sleep.wake();
    this.#stamp = stamp;
  }

  /** Waits for as long as the polls confirm a stamp. @returns the rest of the time, in milliseconds */
  async waitWhile(known: string, maxWaitMs: number, signal: AbortSignal): Promise<number> {
    const endMs = this.#clock.monotonic() + maxWaitMs;
    const leftMs = (): number => Math.max(0, Math.round(endMs - this.#clock.monotonic()));
    const unsubscribe = onAbort(signal, () => this.#sleep.wake());
    while ((this.#stamp === known || this.#stamp === '') && leftMs() > 0 && !signal.aborted)
      await this.#sleep.wait(leftMs());
    unsubscribe();
    return leftMs();
  }
}
