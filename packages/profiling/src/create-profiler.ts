import type { ProfilerOptions } from './profiler/profiler-options.js';
import { createSupply, startMonitors } from './profiler/profiler-parts.js';
import type { Profiler } from './profiler/profiler.js';

/**
 * Creates the profiler of this process, and starts its continuous sampling. It does not keep the process alive.
 * @throws TypeError or RangeError for an unknown or invalid option
 */
export function createProfiler(options: ProfilerOptions = {}): Profiler {
  const supply = createSupply(options);
  const { profiler, logger } = supply;
  startMonitors(supply).catch((error: unknown) => logger.error('the profiler failed to start', { error }));
  return profiler;
}
