import { SystemClock, type Clock, type Metrics, type Phase, type Startable, type Timer } from '@steppe/runtime';
import { LoopLag, onBeat } from '@steppe/runtime/internal';
import { createHistogram, PerformanceObserver } from 'node:perf_hooks';
import { AGENT_METRICS } from './agent-metrics.js';

/** How often the delay of the event loop is sampled. */
const SAMPLING = { busyMs: 20, quietMs: 500 };
/** The share of a core from which the process counts as busy. */
const BUSY_SHARE = 0.1;
const MANY_RESOURCES = 2_000;
const RECOUNT_MS = 30_000;

/** Measures memory, garbage collections, event loop delay and uptime of the process, at the start and at each interval. */
export class RuntimeGauges implements Startable {
  readonly name = 'runtime-gauges';
  readonly phase: Phase = 'storage';
  readonly #intervalMs: number;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #delaysUs = createHistogram();
  /** The event loop runs in real time, whatever clock the agent has. */
  readonly #lag = new LoopLag(
    {
      clock: new SystemClock(),
      onLag: (ms) => this.#delaysUs.record(Math.max(1, Math.round(ms * 1e3))),
      isBusy: () => this.#measureCpuShare() >= BUSY_SHARE,
    },
    SAMPLING,
  );
  #ticker: Timer | undefined;
  #startedAt = 0;
  readonly #collections = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) this.#handleCollected(duration * 1e6);
  });
  #cpu = { usedMs: 0, atMs: 0 };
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
    this.#lag.start();
    this.#collections.observe({ entryTypes: ['gc'] });
    this.#ticker = onBeat(this.#clock, this.#intervalMs, () => this.#collect());
    this.#collect();
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.#lag.stop();
    this.#collections.disconnect();
  }

  #collect(): void {
    this.#collectMemory();
    this.#countResources();
    this.#metrics.setGauge(AGENT_METRICS.gcRuns, this.#gcRuns);
    this.#metrics.setGauge(AGENT_METRICS.gcPauseTotal, this.#gcPauseNs);
    this.#metrics.setGauge(AGENT_METRICS.uptime, (this.#clock.monotonic() - this.#startedAt) / 1_000);
    this.#metrics.setGauge(AGENT_METRICS.loopDelay, this.#delaysUs.percentile(99) / 1e6);
    this.#delaysUs.reset();
  }

  /** Since the last call. */
  #measureCpuShare(): number {
    const { user, system } = process.cpuUsage();
    const before = this.#cpu;
    this.#cpu = { usedMs: (user + system) / 1e3, atMs: process.uptime() * 1e3 };
    return (this.#cpu.usedMs - before.usedMs) / (this.#cpu.atMs - before.atMs);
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
