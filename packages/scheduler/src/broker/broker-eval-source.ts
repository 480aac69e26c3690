import { Deferred, type Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { schedulerError, versionMismatch } from '../errors.js';
import type { EvalBroker } from './eval-broker.js';
import type { Delivery, DequeueOptions, EvalSource } from './eval-source.js';

/** Version of the scheduling protocol between servers; workers of another version get no evaluations. */
export const SCHEDULER_VERSION = 1;

export interface VersionedDequeueOptions extends DequeueOptions {
  /** Version of the worker; defaults to the current one. */
  readonly schedulerVersion?: number;
}

/** Timeout for callers that specify none. */
const DEFAULT_TIMEOUT_MS = 1_000;

/** Delivers the broker's evaluations to local and remote workers. Dequeues wait while the broker is paused. */
export class BrokerEvalSource implements EvalSource {
  readonly #broker: EvalBroker;
  readonly #clock: Clock;

  constructor({ broker, clock }: { readonly broker: EvalBroker; readonly clock: Clock }) {
    this.#broker = broker;
    this.#clock = clock;
  }

  /** @throws SCHEDULER_VERSION_MISMATCH, DEQUEUE_WITHOUT_TYPE; BROKER_DISABLED if the broker is paused during the call */
  async dequeue(types: readonly string[], options: VersionedDequeueOptions): Promise<Delivery | undefined> {
    const { timeoutMs, signal, schedulerVersion = SCHEDULER_VERSION } = options;
    if (schedulerVersion !== SCHEDULER_VERSION) throw versionMismatch(schedulerVersion, SCHEDULER_VERSION);
    if (types.length === 0) throw schedulerError('DEQUEUE_WITHOUT_TYPE');
    const deadline = this.#clock.monotonic() + (timeoutMs > 0 ? timeoutMs : DEFAULT_TIMEOUT_MS);
    if (!this.#broker.isEnabled) {
      await this.#waitUntilEnabled(deadline - this.#clock.monotonic(), signal);
      if (options.isRemote === true) return undefined;
    }
    const leftMs = deadline - this.#clock.monotonic();
    if (!this.#broker.isEnabled || leftMs <= 0) return undefined;
    return this.#broker.dequeue(types, {
      timeoutMs: leftMs,
      signal,
      ...(options.isStandby === true && { isStandby: true }),
      ...(options.isRemote === true && { isRemote: true }),
    });
  }

  ack(evalId: string, token: string): Promise<void> {
    return this.#broker.ack(evalId, token);
  }

  nack(evalId: string, token: string): Promise<void> {
    return this.#broker.nack(evalId, token);
  }

  /** Waits until the broker is enabled, the timeout expires or the caller aborts. */
  async #waitUntilEnabled(timeoutMs: number, signal: AbortSignal): Promise<void> {
    const enabled = new Deferred<void>();
    const unlisten = this.#broker.onDidEnable(() => enabled.resolve());
    await raceDeadline({ clock: this.#clock, timeoutMs, signals: [signal] }, () => enabled.promise).catch(
      () => undefined,
    );
    unlisten();
  }
}
