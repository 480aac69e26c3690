import { silentLogger, SystemClock, type Clock, type Logger } from '@steppe/runtime';
import { createHttpHandler, Operations, type HttpHandler, type HttpHandlerOptions } from '@steppe/runtime/internal';
import { checkOptions } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import { profilingError } from './errors.js';
import { HeapProfile } from './heap/heap-profile.js';
import { HeapSampler } from './heap/heap-sampler.js';
import { serveProfile } from './http/serve-profile.js';
import { factsOf } from './profiler/process-facts.js';
import type { ProfileContribution } from './profiler/profile-contribution.js';
import type { Profiler } from './profiler/profiler.js';
import { MAX_SECONDS, ProfilerImpl, type ProfilerOptions } from './profiler/profiler-impl.js';
import { SourcePositions, type SourcePositionsOptions } from './stack/source-positions.js';

export interface CreateProfilerOptions extends ProfilerOptions, SourcePositionsOptions {
  /** Named profiles besides `heap` and `allocs`. */
  readonly profiles?: readonly ProfileContribution[];
  /** Default: real time. */
  readonly clock?: Clock;
  /** Default: silent. */
  readonly logger?: Logger;
}

/** A profiler that runs without an agent. */
export interface StandaloneProfiler extends Profiler {
  /** Creates a handler that serves the profiles. They reveal code and cost CPU time, so it must be protected. */
  handler<Request extends IncomingMessage>(options?: HttpHandlerOptions<Request>): HttpHandler<Request>;
  /** Stops the heap sampler. Running and later captures fail with `PROFILING_UNAVAILABLE`. */
  close(): Promise<void>;
}

/**
 * Creates the profiler of this process, and starts to sample its heap. It does not keep the process alive.
 * @throws TypeError or RangeError for an unknown or invalid option
 */
export function createProfiler(options: CreateProfilerOptions = {}): StandaloneProfiler {
  checkOptions('createProfiler', options, {
    maxSeconds: 'number',
    maxTraceBytes: 'number',
    installPrefix: 'string',
    findSourceMap: 'function',
    profiles: 'array',
    clock: 'object',
    logger: 'object',
  });
  const { clock = new SystemClock(), logger = silentLogger, profiles = [], maxSeconds = MAX_SECONDS } = options;
  if (!(maxSeconds > 0)) throw new RangeError(`maxSeconds must be above 0, got ${maxSeconds}`);
  const sampler = new HeapSampler({ clock, logger });
  const deps = { clock, sampler, process: factsOf(process), positions: new SourcePositions(options) };
  const heap = [new HeapProfile('heap', deps), new HeapProfile('allocs', deps)];
  const inner = new ProfilerImpl(options, { ...deps, profiles: [...heap, ...profiles] });
  const captures = new Operations();
  void sampler.start();

  const profiler: StandaloneProfiler = {
    names: inner.names,
    cmdline: () => inner.cmdline(),
    past: (sinceMs, format) => inner.past(sinceMs, format),
    profile: (request) => captures.run(request?.signal, (signal) => inner.profile({ ...request, signal })),
    trace: (request) => captures.run(request?.signal, (signal) => inner.trace({ ...request, signal })),
    lookup: (name, request) => captures.run(request?.signal, (signal) => inner.lookup(name, { ...request, signal })),
    handler: (handlerOptions = {}) =>
      createHttpHandler(handlerOptions, { logger, serve: (exchange) => serveProfile(profiler, maxSeconds, exchange) }),
    close: async () => {
      const message = 'profiling is not available: the profiler is closed';
      await captures.close(profilingError({ code: 'PROFILING_UNAVAILABLE' }, message));
      await sampler.stop();
    },
  };
  return profiler;
}
