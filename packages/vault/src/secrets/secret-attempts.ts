import type { TemplateSettings } from '@steppe/config';
import type { StoreFailure } from '@steppe/extension/internal';
import { Backoff, type Clock, type Random } from '@steppe/runtime';
import { onAbort, WakeableSleep } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { causeOf, isOutage } from '../connection/vault-api.js';
import type { VaultSession } from '../tokens/vault-sessions.js';
import { NoSuchSecret } from './secret-requests.js';

export interface SecretAttemptsDeps {
  readonly session: VaultSession;
  readonly retry: TemplateSettings['vaultRetry'];
  readonly clock: Clock;
  readonly random: Random;
}

/** Timers overflow at about 25 days. */
const MAX_SLEEP_MS = 24 * 3_600_000;

/** Counts the failures of the requests for one secret, and waits between them. A new token starts afresh. */
export class SecretAttempts {
  readonly #maxRefusals: number;
  readonly #backoff: Backoff;
  readonly #sleep: WakeableSleep;
  readonly #end = new AbortController();
  readonly #unsubscribe: () => void;
  #refusals = 0;

  constructor({ session, retry, clock, random }: SecretAttemptsDeps, signal: AbortSignal) {
    this.#maxRefusals = retry.attempts > 0 ? retry.attempts : Number.POSITIVE_INFINITY;
    this.#backoff = new Backoff({ baseMs: retry.backoffMs, maxMs: retry.maxBackoffMs, spread: [1, 1.25] }, random);
    this.#sleep = new WakeableSleep({ clock });
    this.#unsubscribe = onAbort(signal, () => this.#sleep.wake());
    session.onReplaced(() => {
      this.reset();
      this.#sleep.wake();
    }, this.#end.signal);
  }

  reset(): void {
    this.#refusals = 0;
    this.#backoff.reset();
  }

  /** Only refusals count against `vault_retry`. @returns the failure, and the pause that should follow it */
  fail(error: unknown): { readonly failure: StoreFailure; readonly backoffMs: number } {
    const backoffMs = this.#backoff.next();
    const refusal = error instanceof NoSuchSecret ? 'absent' : 'refused';
    const kind = isOutage(error) ? 'outage' : refusal;
    if (kind !== 'outage') this.#refusals += 1;
    const isFinal = kind !== 'outage' && this.#refusals > this.#maxRefusals;
    const attempts = this.#backoff.failures;
    return { failure: { kind, message: errorMessage(error), summary: causeOf(error), attempts, isFinal }, backoffMs };
  }

  /** May end early, and does when the token is replaced or the signal is aborted. */
  wait(ms: number): Promise<void> {
    return this.#sleep.wait(Math.min(Math.ceil(ms), MAX_SLEEP_MS));
  }

  wake(): void {
    this.#sleep.wake();
  }

  close(): void {
    this.#unsubscribe();
    this.#end.abort();
  }
}
