import type { Logger, Startable } from '@steppe/runtime';
import { createHttpHandler, Operations } from '@steppe/runtime/internal';
import { checkOptions } from '@steppe/values/internal';
import { profilingError } from '../errors.js';
import type { TaskRegistry } from '../goroutine/task-registry.js';
import type { HeapSampler } from '../heap/heap-sampler.js';
import { HeapSnapshots } from '../heap/heap-snapshot.js';
import { serveProfile } from '../http/serve-profile.js';
import { MAX_SECONDS, ProfilerImpl, type ProfilerDeps } from './profiler-impl.js';
import type { ProfilerOptions } from './profiler-options.js';
import type { Profiler } from './profiler.js';

interface Supply extends Required<ProfilerDeps> {
  readonly options: ProfilerOptions;
  readonly logger: Logger;
  readonly tasks: TaskRegistry;
  readonly sampler: HeapSampler;
}

/**
 * Creates the object that programs hold. Its members do not use `this`, so a wrapper can copy them.
 * @param outermost - returns this profiler or its wrapper, which the handler then serves
 */
export function assembleProfiler(supply: Supply, monitors: readonly Startable[], outermost: () => Profiler): Profiler {
  const { options, clock, logger, process, positions, history, profiles, tasks } = supply;
  const inner = new ProfilerImpl(options, { clock, process, positions, history, profiles });
  const maxSeconds = options.maxSeconds ?? MAX_SECONDS;
  const snapshots = new HeapSnapshots({ sampler: supply.sampler });
  const captures = new Operations();
  const close = async (): Promise<void> => {
    const message = 'profiling is not available: the profiler is closed';
    await captures.close(profilingError({ code: 'PROFILING_UNAVAILABLE' }, message));
    const { signal } = new AbortController();
    await Promise.all(monitors.map((monitor) => monitor.stop({ signal })));
  };
  let closing: Promise<void> | undefined;
  return {
    names: inner.names,
    tasks,
    cmdline: () => inner.cmdline(),
    past: (sinceMs, format) => captures.run(undefined, () => inner.past(sinceMs, format)),
    profile: (request) => captures.run(request?.signal, (signal) => inner.profile({ ...request, signal })),
    trace: (request) => captures.run(request?.signal, (signal) => inner.trace({ ...request, signal })),
    lookup: (name, request) => captures.run(request?.signal, (signal) => inner.lookup(name, { ...request, signal })),
    heapSnapshot: (request) => captures.run(request?.signal, (signal) => snapshots.take(request ?? {}, signal)),
    handler: (permissions = {}) => {
      checkOptions('handler', permissions, { authorize: 'function', authorizeSnapshot: 'function' });
      const { authorizeSnapshot, ...access } = permissions;
      return createHttpHandler(access, {
        logger,
        serve: (exchange) => serveProfile(outermost(), { maxSeconds, authorizeSnapshot }, exchange),
      });
    },
    close: () => (closing ??= close()),
  };
}
