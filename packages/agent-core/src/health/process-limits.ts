import type { Clock, Logger, Metrics, Phase, Startable } from '@steppe/runtime';
import { abortable, Duty, type LiveHeap } from '@steppe/runtime/internal';
import { AGENT_METRICS } from '../metrics/agent-metrics.js';
import { HEALTHY, type HealthResult } from './health-check.js';
import { LimitWarning } from './limit-warning.js';
import type { OpenFileCounter } from './open-files.js';

type HeapSize = Pick<LiveHeap, 'liveBytes' | 'limitBytes'>;

export interface ProcessLimitsDeps {
  readonly heap: HeapSize & Pick<LiveHeap, 'measure'>;
  readonly threadHeaps: Iterable<HeapSize>;
  readonly files: Pick<OpenFileCounter, 'count'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const CHECK_MS = 10_000;
const HEAP = {
  // From 80 % on, V8 gives up if its collections take most of the time.
  threshold: 0.7,
  format: (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`,
  remedy: 'restart the agent with a higher limit in NODE_OPTIONS=--max-old-space-size=MIB',
};
const FILES = {
  subject: 'the table of file descriptors',
  threshold: 0.8,
  format: String,
  remedy: 'raise the limit with LimitNOFILE or ulimit -n',
};
const NO_HEAP: HeapSize = { liveBytes: 0, limitBytes: 0 };

/** Reports how close the process is to the limits of its heaps and file descriptors. */
export class ProcessLimits implements Startable {
  readonly name = 'process-limits';
  readonly phase: Phase = 'storage';
  readonly #deps: ProcessLimitsDeps;
  readonly #warnings: Readonly<Record<'heap' | 'thread' | 'files', LimitWarning>>;
  #health = HEALTHY;
  readonly #duty: Duty;
  #stopMeasuring: (() => void) | undefined;

  constructor(deps: ProcessLimitsDeps) {
    this.#deps = deps;
    const round = (signal: AbortSignal): Promise<void> => abortable(this.#check(), signal);
    this.#duty = new Duty({ task: 'check the limits of the process', intervalMs: CHECK_MS, round }, deps);
    this.#warnings = {
      heap: new LimitWarning({ ...HEAP, subject: 'the heap' }, deps),
      thread: new LimitWarning({ ...HEAP, subject: 'the heap of a scheduler thread' }, deps),
      files: new LimitWarning(FILES, deps),
    };
  }

  /** Never a failure: the agent still works, and a load balancer that drops it would only burden the others. */
  get health(): HealthResult {
    return this.#health;
  }

  async start(): Promise<void> {
    this.#stopMeasuring = this.#deps.heap.measure();
    this.#duty.start();
    await this.#duty.attempted();
  }

  async stop(): Promise<void> {
    await this.#duty.stop();
    this.#stopMeasuring?.();
  }

  async #check(): Promise<void> {
    const { heap, threadHeaps, files, metrics } = this.#deps;
    const descriptors = await files.count();
    if (descriptors !== undefined) {
      metrics.setGauge(AGENT_METRICS.openFiles, descriptors.open);
      metrics.setGauge(AGENT_METRICS.maxFiles, descriptors.limit);
      this.#warnings.files.update(descriptors.open, descriptors.limit);
    }
    const thread = [...threadHeaps].reduce((most, each) => (each.liveBytes > most.liveBytes ? each : most), NO_HEAP);
    metrics.setGauge(AGENT_METRICS.heapLive, heap.liveBytes);
    metrics.setGauge(AGENT_METRICS.threadHeapLive, thread.liveBytes);
    metrics.setGauge(AGENT_METRICS.heapLimit, heap.limitBytes);
    this.#warnings.heap.update(heap.liveBytes, heap.limitBytes);
    this.#warnings.thread.update(thread.liveBytes, thread.limitBytes);
    const messages = Object.values(this.#warnings).flatMap(({ message }) => message ?? []);
    this.#health = messages.length === 0 ? HEALTHY : { ok: true, message: messages.join('. ') };
  }
}
