import { sleep, type Clock } from '../clock/clock.js';

export interface Rate {
  readonly burst: number;
  readonly perSecond: number;
}

/** Limits the rate of work. */
export class TokenBucket {
  readonly #clock: Clock;
  readonly #rate: Rate;
  #balance: number;
  #updatedMs: number;

  constructor(rate: Rate, clock: Clock) {
    this.#clock = clock;
    this.#rate = rate;
    this.#balance = rate.burst;
    this.#updatedMs = clock.monotonic();
  }

  /** Pays for work in advance. @returns false, without paying, if the balance is too low */
  tryTake(cost = 1): boolean {
    this.charge(0);
    if (this.#balance < cost) return false;
    this.#balance -= cost;
    return true;
  }

  /** The time until `tryTake` would succeed; 0 if it would now. */
  delayMs(cost = 1): number {
    this.charge(0);
    return (Math.max(0, cost - this.#balance) / this.#rate.perSecond) * 1_000;
  }

  /** Pays for work whose cost is only known afterwards: the balance may become negative. */
  charge(cost: number): void {
    const nowMs = this.#clock.monotonic();
    const earned = ((nowMs - this.#updatedMs) / 1_000) * this.#rate.perSecond;
    this.#balance = Math.min(this.#rate.burst, this.#balance + earned) - cost;
    this.#updatedMs = nowMs;
  }

  /** Waits until the current debt is paid off. Rejects with the signal's reason. */
  async wait(signal: AbortSignal): Promise<void> {
    const delayMs = this.delayMs(0);
    if (delayMs > 0) await sleep(this.#clock, delayMs, { signal });
  }
}
