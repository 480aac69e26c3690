import type { Clock } from '@steppe/runtime';

/** Callers that wait until the servers have acknowledged a report. */
export class AcknowledgementWaits {
  readonly #clock: Clock;
  /** Conditions, keyed by their resolvers. */
  readonly #waits = new Map<() => void, () => boolean>();
  #isStopped = false;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** Resolves when `isMet` holds after an acknowledgement, after a timeout, or when the agent stops. */
  async until(isMet: () => boolean, timeoutMs: number): Promise<void> {
    if (this.#isStopped || isMet()) return;
    await new Promise<void>((resolve) => {
      const settle = (): void => {
        timer.cancel();
        this.#waits.delete(settle);
        resolve();
      };
      const timer = this.#clock.setTimer(timeoutMs, settle);
      this.#waits.set(settle, isMet);
    });
  }

  handleAcknowledged(): void {
    for (const [settle, isMet] of this.#waits) if (isMet()) settle();
  }

  /** Ends all waits, because an agent that stops sends no more reports. */
  stop(): void {
    this.#isStopped = true;
    for (const settle of this.#waits.keys()) settle();
  }
}
