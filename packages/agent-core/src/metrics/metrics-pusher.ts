import {
  sleep,
  TimeSlicer,
  type Clock,
  type Logger,
  type MetricPoint,
  type MetricSink,
  type MetricsRegistry,
  type Phase,
  type Startable,
} from '@steppe/runtime';
import { AbortScope, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { MetricsCollection, MetricsCollector } from './metrics-collector.js';

export interface MetricsPusherDeps {
  readonly sinks: readonly MetricSink[];
  readonly registry: Pick<MetricsRegistry, 'onDidAddSample'>;
  readonly collector: Pick<MetricsCollector, 'collect'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const BATCH = 500;
const MAX_SAMPLES = 50_000;
const WRITE_TIMEOUT_MS = 5_000;
const LAST_PUSH_MS = 1_000;
/** UDP reports only every other loss, so a success does not prove that a sink has recovered. */
const WARNING_PAUSE_MS = 600_000;
/** Over UDP, the failure of a push is reported only during the next one. */
const SUCCESSES_TO_RECOVER = 2;
/** A push is followed by a pause of at least this many times its duration, which bounds the load in a large region. */
const PAUSE_FACTOR = 4;

/** Pushes metrics to all {@link MetricSink}s. Without one, it does nothing. */
export class MetricsPusher implements Startable {
  readonly name = 'metrics-pusher';
  readonly phase: Phase = 'work';
  readonly #intervalMs: number;
  readonly #missingSuccesses = new Map<MetricSink, number>();
  readonly #deps: MetricsPusherDeps;
  readonly #stopping = new AbortController();
  readonly #abandoned = new AbortScope({ signals: [] });
  readonly #warnedAt = new Map<object, number>();
  #samples: MetricPoint[] = [];
  /** Totals of the counters at the last push. */
  #totals = new Map<string, number>();
  #running: Promise<void> | undefined;

  /** @param options.intervalMs - `telemetry.collection_interval` */
  constructor(options: { readonly intervalMs: number }, deps: MetricsPusherDeps) {
    this.#intervalMs = options.intervalMs;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    if (this.#deps.sinks.length > 0) this.#running = this.#run();
  }

  async stop(): Promise<void> {
    if (this.#running === undefined) return;
    this.#abandoned.setDeadline({ clock: this.#deps.clock, timeoutMs: LAST_PUSH_MS });
    this.#stopping.abort();
    await this.#running;
    this.#abandoned.release();
    for (const sink of this.#deps.sinks) sink.close?.();
  }

  async #run(): Promise<void> {
    const { registry, clock } = this.#deps;
    const { signal } = this.#stopping;
    const unlisten = registry.onDidAddSample((sample) => {
      if (this.#samples.length < MAX_SAMPLES) this.#samples.push({ kind: 'sample', ...sample });
    });
    let tookMs = 0;
    while (!signal.aborted) {
      const pauseMs = Math.max(this.#intervalMs - tookMs, tookMs * PAUSE_FACTOR);
      await sleep(clock, pauseMs, { signal }).catch(() => undefined);
      tookMs = await this.#push();
    }
    unlisten();
  }

  /** @returns how long it took, without the wait for sinks that failed */
  async #push(): Promise<number> {
    const { collector, clock, sinks } = this.#deps;
    const { signal } = this.#abandoned;
    let startMs = clock.monotonic();
    const points = this.#takePoints(await collector.collect({ signal }));
    const working = new Set(sinks);
    const slices = new TimeSlicer(clock);
    for (const batch of batchesOf(points)) {
      if (signal.aborted) break;
      for (const sink of working) {
        const beforeMs = clock.monotonic();
        if (await this.#write(sink, batch)) continue;
        working.delete(sink);
        startMs += clock.monotonic() - beforeMs;
      }
      if (slices.isOver) await slices.next();
    }
    for (const sink of sinks) this.#reportHealth(sink, working.has(sink));
    return clock.monotonic() - startMs;
  }

  #reportHealth(sink: MetricSink, hasSucceeded: boolean): void {
    const missing = hasSucceeded ? Math.max(0, (this.#missingSuccesses.get(sink) ?? 0) - 1) : SUCCESSES_TO_RECOVER;
    this.#missingSuccesses.set(sink, missing);
    this.#deps.logger.faults?.set(
      sink,
      missing === 0 ? undefined : `metrics cannot be pushed to the sink ${sink.name}`,
    );
  }

  *#takePoints({ gauges, cumulative }: MetricsCollection): Generator<MetricPoint> {
    const [samples, before] = [this.#samples, this.#totals];
    this.#samples = [];
    this.#totals = new Map();
    if (samples.length === MAX_SAMPLES)
      this.#warn(this, 'too many samples to push; the rest of an interval is dropped');
    for (const { name, labels, sum } of cumulative.counters) {
      const key = JSON.stringify([name, labels]);
      const last = before.get(key) ?? 0;
      this.#totals.set(key, sum);
      // A series that has expired starts again at zero.
      if (sum !== last) yield { kind: 'counter', name, labels, value: sum < last ? sum : sum - last };
    }
    yield* samples;
    for (const [name, { labelSets, values }] of gauges) {
      for (const [at, { labels }] of labelSets.entries()) yield { kind: 'gauge', name, labels, value: values[at] ?? 0 };
    }
  }

  /** @returns whether it succeeded */
  async #write(sink: MetricSink, batch: readonly MetricPoint[]): Promise<boolean> {
    const { signal } = this.#abandoned;
    try {
      const options = { clock: this.#deps.clock, timeoutMs: WRITE_TIMEOUT_MS, signals: [signal] };
      await raceDeadline(options, (deadline) => sink.write(batch, { signal: deadline }));
      return true;
    } catch (error) {
      if (!signal.aborted) this.#warn(sink, 'failed to push metrics', { sink: sink.name, error: errorMessage(error) });
      return false;
    }
  }

  #warn(subject: object, message: string, fields: Readonly<Record<string, string>> = {}): void {
    const { clock, logger } = this.#deps;
    if (clock.monotonic() - (this.#warnedAt.get(subject) ?? -Infinity) < WARNING_PAUSE_MS) return;
    this.#warnedAt.set(subject, clock.monotonic());
    logger.warn(message, fields);
  }
}

function* batchesOf(points: Iterable<MetricPoint>): Generator<readonly MetricPoint[]> {
  let batch: MetricPoint[] = [];
  for (const point of points) {
    if (batch.push(point) < BATCH) continue;
    yield batch;
    batch = [];
  }
  if (batch.length > 0) yield batch;
}
