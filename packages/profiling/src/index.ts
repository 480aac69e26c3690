/**
 * Time-limited captures of a running process in the formats of Go's pprof: CPU, heap, tasks and threads, and a trace.
 * @packageDocumentation
 */
export { createProfiler } from './create-profiler.js';
export type { HttpHandler, HttpHandlerOptions } from '@steppe/runtime/internal';

export type {
  CaptureOptions,
  Captures,
  CpuCaptureRequest,
  LookupOptions,
  ProfileHandlerOptions,
  ProfileResult,
  Profiler,
} from './profiler/profiler.js';
export type { ProfilerOptions } from './profiler/profiler-options.js';
export type { ProfileContribution, ProfileRequest } from './profiler/profile-contribution.js';
export { factsOf } from './profiler/process-facts.js';
export type { ProcessFacts } from './profiler/process-facts.js';

export type { RegisterTaskOptions, Task, TaskHandle, TaskRegistry } from './goroutine/task-registry.js';
export { trackStep } from './goroutine/follow-step.js';
export { trackOrigins } from './goroutine/track-origins.js';
export { GoroutineProfile } from './goroutine/goroutine-profile.js';
export type { GoroutineProfileDeps } from './goroutine/goroutine-profile.js';
export { HeapSampler } from './heap/heap-sampler.js';
export type { HeapReading, HeapSamplerDeps } from './heap/heap-sampler.js';
export type { HeapSnapshotCost, HeapSnapshotOptions } from './heap/heap-snapshot.js';
export { HeapProfile } from './heap/heap-profile.js';
export type { HeapProfileDeps } from './heap/heap-profile.js';
export { ThreadcreateProfile } from './threads/threadcreate-profile.js';
export type { ThreadcreateProfileDeps } from './threads/threadcreate-profile.js';
export type { Contentions } from './contention/contention-profile.js';
export { StallWatch } from './stall/stall-watch.js';
export type { StallWatchDeps, StallWatchOptions } from './stall/stall-watch.js';
export { ProfileHistory } from './history/profile-history.js';
export type { ProfileHistoryDeps, ProfileHistoryOptions } from './history/profile-history.js';

export { PROFILE_FORMATS, formatProfile } from './format/profile-format.js';
export type { FormattedProfile, ProfileFormat, StackFormat } from './format/profile-format.js';
export { profileDifference } from './compare/profile-difference.js';
export { topFunctions } from './compare/top-functions.js';
export type { TopFunction, TopFunctions } from './compare/top-functions.js';
export { decodePprof } from './stack/pprof-decoder.js';
export type { Frame, StackProfile, StackSample, ValueType } from './stack/stack-profile.js';
export { SourcePositions } from './stack/source-positions.js';
export type { SourceMapLookup } from './stack/source-map.js';
export type { CallFrame, SourcePositionsOptions } from './stack/source-positions.js';
