/**
 * Shared with the routes of the agent. Not a public API.
 * @packageDocumentation
 */
export { HEAP_SNAPSHOT_HEADERS, profileHeaders } from '../http/profile-headers.js';
export { cpuProfile } from '../cpu/cpu-profile.js';
export { describeFormat, parseProfileFormat } from '../format/profile-format.js';
export { heapSamples } from '../heap/heap-samples.js';
export type { SampledHeapNode } from '../heap/heap-samples.js';
export { SourceMap } from '../stack/source-map.js';
export { anySourceMap } from '../stack/source-positions.js';
export { textRecords } from '../stack/text-records.js';
export type { StuckThread } from '../stall/stall-watch.js';
export { StackTotals } from '../stack/stack-totals.js';
export { flameGraphPage } from '../format/flame-graph-page.js';
export { parseProfileInteger } from '../profiler/profile-integer.js';
export { ownFrames } from '../goroutine/activities.js';
export { followStep } from '../goroutine/follow-step.js';
export { resourceSampler } from '../goroutine/track-origins.js';
export { frameTitle } from '../format/shown-stack.js';
export { BUILT_IN_PROFILES } from '../profiler/profiler-parts.js';
