import type { HttpHandler, HttpHandlerOptions } from '@steppe/runtime/internal';
import type { IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import type { FormattedProfile, ProfileFormat } from '../format/profile-format.js';
import type { TaskRegistry } from '../goroutine/task-registry.js';
import type { HeapSnapshotOptions } from '../heap/heap-snapshot.js';

/** A finished capture: the response body and the data for its headers. */
export type ProfileResult = FormattedProfile;

export interface CaptureOptions {
  /**
   * Length in seconds, with fractions. Missing, zero, negative and invalid values mean 1; longer times are limited to the
   * maximum.
   */
  readonly seconds?: number;
  /** Ends the capture immediately and releases its lock; the result rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

export interface CpuCaptureRequest extends CaptureOptions {
  /** Default `pprof`. */
  readonly format?: ProfileFormat;
}

export interface LookupOptions {
  /** 0, the default, requests the binary format; 1 and 2 request text formats. */
  readonly debug?: number;
  /** Above 0, garbage is collected first. Only `heap` supports this. */
  readonly gc?: number;
  /**
   * Above 0, returns the changes within this many seconds instead of the current state; cannot be combined with `debug`.
   */
  readonly deltaSeconds?: number;
  /** Default `pprof`; no other format can be combined with `debug`. */
  readonly format?: ProfileFormat;
  readonly signal?: AbortSignal;
}

/** Time-limited captures of this process, in the formats of Go's pprof and others. */
export interface Captures {
  /** The command line, joined by NUL. */
  cmdline(): ProfileResult;
  /**
   * Samples all JavaScript threads.
   * @throws CPU_PROFILE_RUNNING if another profile is running, PROFILING_UNAVAILABLE
   */
  profile(options?: CpuCaptureRequest): Promise<ProfileResult>;
  /**
   * Returns past samples from the history; neither waits for nor affects a capture.
   * @param sinceMs - length of the period to return
   * @throws PROFILE_HISTORY_OFF, PROFILE_FORMAT_INVALID
   */
  past(sinceMs: number, format?: ProfileFormat): Promise<ProfileResult>;
  /**
   * Records the activity of the engine and the event loop as JSON for Perfetto or Chrome.
   * @throws TRACE_RUNNING if another trace is running, PROFILING_UNAVAILABLE
   */
  trace(options?: CaptureOptions): Promise<ProfileResult>;
  /**
   * Takes a named profile. Never waits for another capture.
   * @throws PROFILE_UNKNOWN, PROFILE_FORMAT_INVALID, PROFILING_UNAVAILABLE
   */
  lookup(name: string, options?: LookupOptions): Promise<ProfileResult>;
  /** The profile names that {@link lookup} accepts, sorted. */
  readonly names: readonly string[];
}

export interface ProfileHandlerOptions<Request extends IncomingMessage = IncomingMessage>
  extends HttpHandlerOptions<Request> {
  /** Called after `authorize` for a heap snapshot, which holds every secret of the program. Default: refuses everyone. */
  readonly authorizeSnapshot?: (request: Request) => boolean | Promise<boolean>;
}

/** The profiler of this process. */
export interface Profiler extends Captures {
  /** The background work that the profile `goroutine` lists. */
  readonly tasks: TaskRegistry;
  /**
   * Takes a snapshot of this thread's heap for Chrome's developer tools. It holds every secret of the program, and the
   * thread stands still for seconds. Read the stream to its end, or destroy it.
   * @throws HEAP_SNAPSHOT_RUNNING, HEAP_SNAPSHOT_REFUSED, PROFILING_UNAVAILABLE
   */
  heapSnapshot(options?: HeapSnapshotOptions): Promise<Readable>;
  /** Creates a handler that serves the profiles. They reveal code and cost CPU time, so it must be protected. */
  handler<Request extends IncomingMessage>(options?: ProfileHandlerOptions<Request>): HttpHandler<Request>;
  /** Stops all sampling. Running and later captures fail with `PROFILING_UNAVAILABLE`. */
  close(): Promise<void>;
}
