import { RecordingLogger } from '@steppe/testing';
import type { ProfilerOptions } from '../profiler/profiler-options.js';
import { createSupply } from '../profiler/profiler-parts.js';

/** A profiler of this process that has not been started, and its parts. Close it to stop the heap sampler. */
export function newTestProfiler(options: ProfilerOptions = {}) {
  const logger = new RecordingLogger();
  const { profiler, sampler, tasks, clock } = createSupply({ logger, ...options });
  return { profiler, sampler, tasks, logger, clock, close: () => sampler.stop() };
}

/** Keeps this thread busy for a few milliseconds out of every five until the returned function is called. */
export function keepBusy(): () => void {
  const timer = setInterval(burnInHotFunction, 5);
  return () => clearInterval(timer);
}

/** The function that a profile of a busy process must contain. */
function burnInHotFunction(): number {
  const end = performance.now() + 4;
  let sum = 0;
  while (performance.now() < end) for (let i = 0; i < 1_000; i += 1) sum += Math.sqrt(sum + i);
  return sum;
}
