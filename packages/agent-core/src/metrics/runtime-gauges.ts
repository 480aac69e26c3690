import type { Clock, Metrics, Phase, Startable, Timer } from '@steppe/runtime';
import { monitorEventLoopDelay, PerformanceObserver } from 'node:perf_hooks';
import { AGENT_METRICS } from './agent-metrics.js';

/** How often the delay of the event loop is sampled. */
const RESOLUTION_MS = 20;
const MANY_RESOURCES = 2_000;
const RECOUNT_MS = 30_000;

/** Measures memory, garbage collections, event loop delay and uptime of the process, at the start and at each interval. */
export class RuntimeGauges implements Startable {
  readonly name = 'runtime-gauges';
  readonly phase: Phase = 'storage';
  readonly #intervalMs: number;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #delay = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  #ticker: Timer | undefined;
  #startedAt = 0;
  readonly #collections = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) this.#handleCollected(duration * 1e6);
  });
  #nextCountMs = 0;
  #gcRuns = 0;
  #gcPauseNs = 0;

  /** @param intervalMs - `telemetry.collection_interval` */
  constructor(options: { readonly intervalMs: number }, deps: { readonly clock: Clock; readonly metrics: Metrics }) {
    this.#intervalMs = options.intervalMs;
    this.#clock = deps.clock;
    this.#metrics = deps.metrics;
  }

  async start(): Promise<void> {
    this.#startedAt = this.#clock.monotonic();
    this.#delay.enable();
    this.#collections.observe({ entryTypes: ['gc'] });
    this.#ticker = this.#clock.setTicker(this.#intervalMs, () => this.#collect());
    this.#collect();
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.#delay.disable();
    this.#collections.disconnect();
  }

  #collect(): void {
    this.#collectMemory();
    this.#countResources();
    this.#metrics.setGauge(AGENT_METRICS.gcRuns, this.#gcRuns);
    this.#metrics.setGauge(AGENT_METRICS.gcPauseTotal, this.#gcPauseNs);
    this.#metrics.setGauge(AGENT_METRICS.uptime, (this.#clock.monotonic() - this.#startedAt) / 1_000);
    // The histogram contains the time between two samples, which is the resolution if nothing delays them.
    const delayMs = this.#delay.percentile(99) / 1e6 - RESOLUTION_MS;
    if (Number.isFinite(delayMs)) this.#metrics.setGauge(AGENT_METRICS.loopDelay, Math.max(0, delayMs) / 1e3);
    this.#delay.reset();
  }

  /** Node.js lists every socket and timer for this, so large counts are taken less often. */
  #countResources(): void {
    const nowMs = this.#clock.monotonic();
    if (nowMs < this.#nextCountMs) return;
    const { length } = process.getActiveResourcesInfo();
    this.#metrics.setGauge(AGENT_METRICS.activeResources, length);
    if (length > MANY_RESOURCES) this.#nextCountMs = nowMs + RECOUNT_MS;
  }

  #handleCollected(pauseNs: number): void {
    this.#gcRuns += 1;
    this.#gcPauseNs += pauseNs;
    this.#metrics.addSample(AGENT_METRICS.gcPause, pauseNs);
  }

  #collectMemory(): void {
    let usage: NodeJS.MemoryUsage;
    try {
      usage = process.memoryUsage();
    } catch {
      // Reading the memory usage opens a file, which fails without free file descriptors. The previous values stay.
      return;
    }
    this.#metrics.setGauge(AGENT_METRICS.heapUsed, usage.heapUsed);
    this.#metrics.setGauge(AGENT_METRICS.residentSet, usage.rss);
    this.#metrics.setGauge(AGENT_METRICS.external, usage.external);
  }
}
