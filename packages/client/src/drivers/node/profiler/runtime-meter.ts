// Runs inside of tasks.
import type { RuntimeReadings } from '../../task-driver.js';
import { readHeap } from './task-heap.js';

const PROBE_MS = 100;
/** A minute, unless the event loop is late. */
const PROBES = 600;

/** Measures how late a timer fires. Unlike the histogram of `monitorEventLoopDelay`, a ring gives a sliding window. */
export function watchRuntime(): () => RuntimeReadings {
  const delays = new Float32Array(PROBES);
  let count = 0;
  let lastMs: number | undefined;
  setInterval(() => {
    const nowMs = process.uptime() * 1_000;
    // The first probe would measure the loading of the program.
    if (lastMs !== undefined) delays[count++ % PROBES] = Math.max(0, nowMs - lastMs - PROBE_MS);
    lastMs = nowMs;
  }, PROBE_MS).unref();
  return () => {
    const sorted = delays.subarray(0, count).toSorted();
    const quantile = (share: number): number =>
      Math.round(10 * (sorted[Math.ceil(share * sorted.length) - 1] ?? 0)) / 10;
    const heap = readHeap();
    return {
      eventLoopDelayP50Ms: quantile(0.5),
      eventLoopDelayP99Ms: quantile(0.99),
      eventLoopDelayMaxMs: quantile(1),
      heapUsedBytes: heap.used_heap_size,
      heapLimitBytes: heap.heap_size_limit,
    };
  };
}
