import type { StatsdTarget } from '@steppe/config/internal';
import type { Clock, MetricPoint, MetricSink } from '@steppe/runtime';
import type { StatsdConnection } from './statsd-connection.js';
import { connectStatsd } from './statsd-connection.js';
import type { Dialect } from './statsd-lines.js';
import { dogStatsd, packetsOf, plainStatsd } from './statsd-lines.js';

/** UDP does not notice that a name has moved to another address. */
const RESOLVE_AGAIN_MS = 60_000;

/** Sends metrics to a server of StatsD, Statsite or DogStatsD. It connects again after a failure. */
export class StatsdSink implements Omit<MetricSink, 'name'> {
  readonly #target: StatsdTarget;
  readonly #dialect: Dialect;
  readonly #clock: Clock;
  #connection: StatsdConnection | undefined;
  #expiresAtMs = Infinity;

  constructor(target: StatsdTarget, datadogTags: readonly string[], { clock }: { readonly clock: Clock }) {
    this.#target = target;
    this.#dialect = target.key === 'datadog_address' ? dogStatsd(datadogTags) : plainStatsd;
    this.#clock = clock;
  }

  async write(points: readonly MetricPoint[], { signal }: { readonly signal: AbortSignal }): Promise<void> {
    if (this.#clock.monotonic() >= this.#expiresAtMs) this.close();
    if (this.#connection === undefined) {
      this.#connection = await connectStatsd(this.#target, signal);
      if (this.#target.protocol === 'udp') this.#expiresAtMs = this.#clock.monotonic() + RESOLVE_AGAIN_MS;
    }
    const connection = this.#connection;
    const disconnect = (): void => (this.#connection === connection ? this.close() : undefined);
    signal.addEventListener('abort', disconnect);
    try {
      for (const packet of packetsOf(points, this.#dialect)) await connection.send(packet);
    } catch (error) {
      disconnect();
      throw error;
    } finally {
      signal.removeEventListener('abort', disconnect);
    }
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }
}
