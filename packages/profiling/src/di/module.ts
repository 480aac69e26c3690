import { Clock, many, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule, type Bind } from 'inversify';
import { ContentionProfile } from '../contention/contention-profile.js';
import { GoroutineProfile as GoroutineProfileImpl } from '../goroutine/goroutine-profile.js';
import { TaskRegistryImpl } from '../goroutine/task-registry.js';
import { HeapProfile as HeapProfileImpl } from '../heap/heap-profile.js';
import { HeapSampler as HeapSamplerImpl } from '../heap/heap-sampler.js';
import { ProfileHistory as ProfileHistoryImpl } from '../history/profile-history.js';
import { ProfilerImpl } from '../profiler/profiler-impl.js';
import { SourcePositions as SourcePositionsImpl } from '../stack/source-positions.js';
import { StallWatch as StallWatchImpl } from '../stall/stall-watch.js';
import { ThreadcreateProfile as ThreadcreateProfileImpl } from '../threads/threadcreate-profile.js';
import {
  AllocsProfile,
  BlockProfile,
  DefaultProfiler,
  DefaultTaskRegistry,
  GoroutineProfile,
  HeapProfile,
  HeapSampler,
  MutexProfile,
  ProcessFacts,
  ProfileContribution,
  ProfileHistory,
  Profiler,
  ProfilerOptions,
  SourcePositions,
  StallWatch,
  TaskRegistry,
  ThreadcreateProfile,
} from './tokens.js';

/** Binds the profiler and its named profiles; the application binds `ProfilerOptions` and `ProcessFacts`. */
export const profilingModule = new ContainerModule(({ bind }) => {
  const logger = namedLogger('agent.profiling');
  provide(bind(SourcePositions), { options: ProfilerOptions }, ({ options }) => new SourcePositionsImpl(options));
  provide(
    bind(DefaultTaskRegistry),
    { clock: Clock, positions: SourcePositions },
    (deps) => new TaskRegistryImpl({}, deps),
  );
  bind(TaskRegistry).toService(DefaultTaskRegistry);

  provide(bind(HeapSampler), { clock: Clock, logger }, (deps) => new HeapSamplerImpl(deps));
  const monitorDeps = { options: ProfilerOptions, clock: Clock, logger, positions: SourcePositions };
  provide(bind(ProfileHistory), monitorDeps, ({ options, ...deps }) => new ProfileHistoryImpl(options, deps));
  provide(bind(StallWatch), monitorDeps, ({ options, ...deps }) => new StallWatchImpl(options, deps));
  for (const service of [HeapSampler, ProfileHistory, StallWatch]) bind(Startable).toService(service);

  bindNamedProfiles(bind);

  provide(
    bind(DefaultProfiler),
    {
      options: ProfilerOptions,
      clock: Clock,
      process: ProcessFacts,
      positions: SourcePositions,
      history: ProfileHistory,
      profiles: many(ProfileContribution),
    },
    ({ options, ...deps }) => new ProfilerImpl(options, deps),
  );
  bind(Profiler).toService(DefaultProfiler);
});

function bindNamedProfiles(bind: Bind): void {
  provide(
    bind(GoroutineProfile),
    { tasks: TaskRegistry, process: ProcessFacts, positions: SourcePositions, clock: Clock },
    (deps) => new GoroutineProfileImpl(deps),
  );
  const heapDeps = { sampler: HeapSampler, positions: SourcePositions, process: ProcessFacts, clock: Clock };
  provide(bind(HeapProfile), heapDeps, (deps) => new HeapProfileImpl('heap', deps));
  provide(bind(AllocsProfile), heapDeps, (deps) => new HeapProfileImpl('allocs', deps));
  provide(
    bind(ThreadcreateProfile),
    { process: ProcessFacts, clock: Clock },
    (deps) => new ThreadcreateProfileImpl(deps),
  );
  provide(
    bind(BlockProfile),
    { clock: Clock, contentions: StallWatch },
    (deps) => new ContentionProfile('block', deps),
  );
  provide(bind(MutexProfile), { clock: Clock }, (deps) => new ContentionProfile('mutex', deps));
  const profiles = [GoroutineProfile, HeapProfile, AllocsProfile, ThreadcreateProfile, BlockProfile, MutexProfile];
  for (const profile of profiles) bind(ProfileContribution).toService(profile);
}
