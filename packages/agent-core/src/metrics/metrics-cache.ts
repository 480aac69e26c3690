import { TimeSlicer, type Clock, type Phase, type Startable, type Timer } from '@steppe/runtime';
import type { MetricsCollection, MetricsCollector } from './metrics-collector.js';
import { encodeMetrics } from './metrics-json.js';
import { encodePrometheus } from './metrics-prometheus.js';

const ENCODERS = {
  json: (collection: MetricsCollection) => encodeMetrics(collection, { pretty: false }),
  prettyJson: (collection: MetricsCollection) => encodeMetrics(collection, { pretty: true }),
  prometheus: encodePrometheus,
} as const;

/** Pieces to take between two looks at the clock. */
const BATCH = 128;

export type MetricsFormat = keyof typeof ENCODERS;

export interface MetricsCacheDeps {
  readonly collector: Pick<MetricsCollector, 'collect'>;
  readonly clock: Clock;
}

/**
 * Collects metrics when they are read, encodes them once for each format, and serves the same bytes for an interval.
 * The interval starts when the first encoding has ended, so that readers cannot keep a large agent busy all the time.
 */
export class MetricsCache implements Startable {
  readonly name = 'metrics-cache';
  readonly phase: Phase = 'work';
  readonly #intervalMs: number;
  readonly #deps: MetricsCacheDeps;
  readonly #stopping = new AbortController();
  readonly #bodies = new Map<MetricsFormat, Buffer | Promise<Buffer>>();
  #collection: Promise<MetricsCollection> | undefined;
  #encodings = 0;
  #expiry: Timer | undefined;
  #isExpired = false;

  /** @param options.intervalMs - `telemetry.collection_interval` */
  constructor(options: { readonly intervalMs: number }, deps: MetricsCacheDeps) {
    this.#intervalMs = options.intervalMs;
    this.#deps = deps;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#expiry?.cancel();
  }

  /** The result is shared, and must not be changed. */
  read(format: MetricsFormat): Buffer | Promise<Buffer> {
    let body = this.#bodies.get(format);
    if (body === undefined) this.#bodies.set(format, (body = this.#encode(format)));
    return body;
  }

  async #encode(format: MetricsFormat): Promise<Buffer> {
    const { collector, clock } = this.#deps;
    this.#collection ??= collector.collect({ signal: this.#stopping.signal });
    this.#encodings += 1;
    try {
      const body = await joinInSlices(ENCODERS[format](await this.#collection), clock);
      this.#bodies.set(format, body);
      return body;
    } finally {
      this.#encodings -= 1;
      if (!this.#stopping.signal.aborted) this.#expiry ??= clock.setTimer(this.#intervalMs, () => this.#expire());
      if (this.#isExpired) this.#expire();
    }
  }

  /** Frees the memory, but not during an encoding: further readers would start a second one. */
  #expire(): void {
    this.#isExpired = this.#encodings > 0;
    if (this.#isExpired) return;
    this.#bodies.clear();
    this.#collection = undefined;
    this.#expiry = undefined;
  }
}

/** Joins many small pieces of text as UTF-8, yielding to the event loop every few milliseconds. */
async function joinInSlices(pieces: Iterable<string>, clock: Clock): Promise<Buffer> {
  const slices = new TimeSlicer(clock);
  const parts: Buffer[] = [];
  let text = '';
  let count = 0;
  for (const piece of pieces) {
    text += piece;
    if ((count += 1) % BATCH !== 0) continue;
    parts.push(Buffer.from(text));
    text = '';
    if (slices.isOver) await slices.next();
  }
  parts.push(Buffer.from(text));
  // `Buffer.concat` would copy tens of megabytes in one step.
  const whole = Buffer.allocUnsafeSlow(parts.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const part of parts) {
    offset += part.copy(whole, offset);
    if (slices.isOver) await slices.next();
  }
  return whole;
}
