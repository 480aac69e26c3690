import { collectByKey, sleep, type Clock } from '@steppe/runtime';
import { profileDifference } from '../compare/profile-difference.js';
import { captureCpu } from '../cpu/cpu-capture.js';
import { CPU_INTERVAL_MS, cpuProfile, loadCpuMaps } from '../cpu/cpu-profile.js';
import { profilingError } from '../errors.js';
import { formatProfile, parseProfileFormat, type ProfileFormat, type StackFormat } from '../format/profile-format.js';
import { v8CpuProfile } from '../format/v8-cpu-profile.js';
import type { ProfileHistory } from '../history/profile-history.js';
import type { StackProfile } from '../stack/stack-profile.js';
import type { SourcePositions } from '../stack/source-positions.js';
import { captureTrace } from '../trace/trace-capture.js';
import type { ProcessFacts } from './process-facts.js';
import type { ProfileContribution, ProfileRequest } from './profile-contribution.js';
import { captureMs } from './profile-integer.js';
import type { ProfilerOptions } from './profiler-options.js';
import type { CaptureOptions, Captures, CpuCaptureRequest, LookupOptions, ProfileResult } from './profiler.js';

export const MAX_SECONDS = 600;

export interface ProfilerDeps {
  readonly clock: Clock;
  readonly process: ProcessFacts;
  readonly positions: SourcePositions;
  /** Default: no history. */
  readonly history?: ProfileHistory;
  /** The named profiles; duplicate names are rejected. */
  readonly profiles: readonly ProfileContribution[];
}

/** The captures of a profiler. V8 could run several captures of a kind at once, but the API allows only one. */
export class ProfilerImpl implements Captures {
  readonly names: readonly string[];
  readonly #maxSeconds: number;
  readonly #maxTraceBytes: number;
  readonly #deps: ProfilerDeps;
  readonly #profiles: ReadonlyMap<string, ProfileContribution>;
  #profiling = false;
  #tracing = false;

  constructor(options: ProfilerOptions, deps: ProfilerDeps) {
    this.#maxSeconds = options.maxSeconds ?? MAX_SECONDS;
    this.#maxTraceBytes = options.maxTraceBytes ?? 64 * 1024 * 1024;
    this.#deps = deps;
    this.#profiles = collectByKey('ProfileContribution', deps.profiles, (profile) => profile.name);
    this.names = [...this.#profiles.keys()].sort();
  }

  cmdline(): ProfileResult {
    return { bytes: Buffer.from(this.#deps.process.argv.join('\0')), contentKind: 'text' };
  }

  async profile({ seconds, format = 'pprof', signal = never() }: CpuCaptureRequest = {}): Promise<ProfileResult> {
    parseProfileFormat(format);
    if (this.#profiling) throw profilingError({ code: 'CPU_PROFILE_RUNNING' }, 'cpu profiling already in use');
    // Set before the first await, so that of two requests in one turn of the event loop, one is refused.
    this.#profiling = true;
    try {
      const { clock, positions } = this.#deps;
      const timeMs = clock.now();
      const start = clock.monotonic();
      const durationMs = captureMs(seconds, this.#maxSeconds);
      const capture = await captureCpu({ durationMs, intervalMs: CPU_INTERVAL_MS }, { clock, signal });
      const { threads, missed } = capture;
      const facts = { timeMs, durationMs: clock.monotonic() - start, intervalMs: CPU_INTERVAL_MS, missed };
      await loadCpuMaps(capture);
      if (format === 'cpuprofile') {
        const [own] = threads;
        const bytes = own === undefined ? '' : JSON.stringify(v8CpuProfile(own.profile, positions));
        return { bytes: Buffer.from(bytes), contentKind: 'binary', filename: 'profile.cpuprofile' };
      }
      return await formatProfile(cpuProfile(threads, positions, facts), format, 'profile');
    } finally {
      this.#profiling = false;
    }
  }

  async past(sinceMs: number, format: ProfileFormat = 'pprof'): Promise<ProfileResult> {
    const stackFormat = stackFormatOf(format, 'the past');
    const { history } = this.#deps;
    if (history === undefined) {
      throw profilingError({ code: 'PROFILE_HISTORY_OFF' }, 'profile history is disabled');
    }
    return formatProfile(await history.since(sinceMs), stackFormat, 'profile');
  }

  async trace({ seconds, signal = never() }: CaptureOptions = {}): Promise<ProfileResult> {
    if (this.#tracing) throw profilingError({ code: 'TRACE_RUNNING' }, 'execution tracer already enabled');
    this.#tracing = true;
    try {
      const options = { durationMs: captureMs(seconds, this.#maxSeconds), maxBytes: this.#maxTraceBytes };
      const bytes = await captureTrace(options, { clock: this.#deps.clock, signal });
      return { bytes, contentKind: 'binary', filename: 'trace' };
    } finally {
      this.#tracing = false;
    }
  }

  async lookup(
    name: string,
    { debug = 0, gc = 0, deltaSeconds = 0, format = 'pprof', signal = never() }: LookupOptions = {},
  ): Promise<ProfileResult> {
    const profile = this.#profiles.get(name);
    if (profile === undefined) {
      const message = `Pprof profile not found profile: ${name}`;
      throw profilingError({ code: 'PROFILE_UNKNOWN', profile: name }, message);
    }
    const stackFormat = stackFormatOf(format, name);
    if (debug !== 0 && stackFormat !== 'pprof') {
      throw profilingError({ code: 'PROFILE_FORMAT_INVALID', format }, 'format and debug cannot be combined');
    }
    const request = { debug, gc, signal };
    const collected = await (deltaSeconds > 0
      ? this.#change(profile, deltaSeconds, request)
      : profile.collect(request));
    if (typeof collected === 'string') return { bytes: Buffer.from(collected), contentKind: 'text' };
    const formatted = await formatProfile(collected, stackFormat, name);
    // Nomad: a negative `debug` sets a text content type, although most profiles are then binary.
    return debug === 0 ? formatted : { bytes: formatted.bytes, contentKind: 'text' };
  }

  async #change(source: ProfileContribution, seconds: number, request: ProfileRequest): Promise<StackProfile | string> {
    const durationMs = captureMs(seconds, this.#maxSeconds);
    if (source.capture !== undefined) return source.capture(durationMs, request);
    const base = await source.collect(request);
    await sleep(this.#deps.clock, durationMs, { signal: request.signal });
    const profile = await source.collect(request);
    if (typeof base === 'string' || typeof profile === 'string') return profile;
    return { ...profileDifference(base, profile), durationMs };
  }
}

function stackFormatOf(format: ProfileFormat, what: string): StackFormat {
  if (format !== 'cpuprofile') return format;
  const message = `invalid format "cpuprofile": available only for new CPU profiles, not for ${what}`;
  throw profilingError({ code: 'PROFILE_FORMAT_INVALID', format }, message);
}

/** A signal that never aborts. */
const never = (): AbortSignal => new AbortController().signal;
