import { SteppeError } from '@steppe/values';

/** Error codes of this package. */
export type ProfilingErrorDetail =
  /** No contributed profile has this name. Message: `Pprof profile not found profile: <name>`. */
  | { readonly code: 'PROFILE_UNKNOWN'; readonly profile: string }
  /** A CPU profile of this process is already running. Message: `cpu profiling already in use`. */
  | { readonly code: 'CPU_PROFILE_RUNNING' }
  /** A trace of this process is already running. Message: `execution tracer already enabled`. */
  | { readonly code: 'TRACE_RUNNING' }
  /** A timed `allocs` profile of this process is already running. */
  | { readonly code: 'ALLOCS_PROFILE_RUNNING' }
  /** A heap snapshot of this process is being taken or read. */
  | { readonly code: 'HEAP_SNAPSHOT_RUNNING' }
  /** The process lacks the memory or the disk space for a heap snapshot. */
  | { readonly code: 'HEAP_SNAPSHOT_REFUSED' }
  /** The format is unknown or not available for this profile. Message: `invalid format "<format>": …`. */
  | { readonly code: 'PROFILE_FORMAT_INVALID'; readonly format: string }
  /** The data is not a pprof profile, or the profile cannot be compared with the other one. */
  | { readonly code: 'PROFILE_FILE_INVALID' }
  /** A past profile was requested, but the history is disabled. */
  | { readonly code: 'PROFILE_HISTORY_OFF' }
  /**
   * This process cannot be inspected (permission model, or Node.js built without the inspector). Message: `profiling is not
   * available: <reason>`.
   */
  | { readonly code: 'PROFILING_UNAVAILABLE' };

export type ProfilingError = SteppeError<ProfilingErrorDetail>;

export function profilingError(detail: ProfilingErrorDetail, message: string, cause?: unknown): ProfilingError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}
