import type { Clock } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';
import { stateError } from '../../errors.js';

/** Idle timeout of a wait, in milliseconds. */
const IDLE_TIMEOUT_MS = 5_000;

/** Waits until this server has applied a revision. The timeout restarts whenever data arrives. */
export class RevisionWaiter {
  readonly #clock: Clock;
  readonly #waiters = new Set<{ check(): void; prolong(): void; fail(): void }>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** Called when new changes have been applied. */
  didArrive(): void {
    for (const waiter of this.#waiters) waiter.check();
    this.didProgress();
  }

  /** Called when data has arrived, such as part of an awaited change. */
  didProgress(): void {
    for (const waiter of this.#waiters) waiter.prolong();
  }

  /** Keeps waits from timing out while this server decodes what has arrived. */
  async during(work: () => Promise<void>): Promise<void> {
    const ticker = this.#clock.setTicker(IDLE_TIMEOUT_MS / 5, () => this.didProgress());
    await work().finally(() => ticker.cancel());
  }

  /** Called when nothing more will arrive. */
  close(): void {
    for (const waiter of this.#waiters) waiter.fail();
  }

  /** Resolves as soon as `isHere` returns true. @throws STATE_ENGINE_UNAVAILABLE on the idle timeout */
  async until(isHere: () => boolean): Promise<void> {
    if (isHere()) return;
    await new Promise<void>((resolve, reject) => {
      const fail = (): void => {
        this.#waiters.delete(waiter);
        timer.cancel();
        reject(stateError({ code: 'STATE_ENGINE_UNAVAILABLE' }, 'timed out catching up with etcd'));
      };
      let timer = peerTimers(this.#clock).setTimer(IDLE_TIMEOUT_MS, fail);
      const waiter = {
        fail,
        check: () => {
          if (!isHere()) return;
          this.#waiters.delete(waiter);
          timer.cancel();
          resolve();
        },
        prolong: () => {
          timer.cancel();
          timer = peerTimers(this.#clock).setTimer(IDLE_TIMEOUT_MS, fail);
        },
      };
      this.#waiters.add(waiter);
    });
  }
}
