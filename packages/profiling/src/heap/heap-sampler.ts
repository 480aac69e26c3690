import { errorMessage } from '@steppe/values';
import { sleep, type Clock, type Logger, type Phase, type Startable } from '@steppe/runtime';
import type { Session } from 'node:inspector/promises';
import { setImmediate } from 'node:timers/promises';
import v8 from 'node:v8';
import { profilingError } from '../errors.js';
import { keepAlive, openSession } from '../inspector/inspector-session.js';
import type { SampledHeap } from './heap-samples.js';

/**
 * Average number of allocated bytes per sample: about Go's rate, which is cheap enough for continuous sampling. The common
 * sizes of objects divide it, so that each gives its samples another weight, by which `countObjects` recognizes it.
 */
export const HEAP_INTERVAL_BYTES = 524_160;

/** After a reading, the program runs this many times as long as the reading took before the next one begins. */
const REST_FACTOR = 4;

/** Newer versions of Node.js have `startHeapProfile`. */
const engine: typeof v8 & { readonly startHeapProfile?: (options: object) => unknown } = v8;

const WITH_GARBAGE = { includeObjectsCollectedByMajorGC: true, includeObjectsCollectedByMinorGC: true };

const SESSIONS = Symbol.for('@steppe/profiling/HeapSessions');

interface SharedSessions {
  readonly active: Set<Session>;
  /** They stay open, because closing one stops V8's sampler for all. */
  readonly stopped: Session[];
}

/** Those of all copies of this package: an embedded agent has its own. */
function sharedSessions(): SharedSessions {
  const holder = globalThis as { [SESSIONS]?: SharedSessions };
  return (holder[SESSIONS] ??= { active: new Set(), stopped: [] });
}

export interface HeapSamplerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The sampler's data at one time. */
export interface HeapReading {
  readonly profile: SampledHeap;
  /** Start of the sampling in Unix milliseconds. */
  readonly sinceMs: number;
  /** Whether another inspector client had stopped the sampler, so that allocations before `sinceMs` are missing. */
  readonly restarted: boolean;
}

/**
 * Samples the heap of this thread. V8 has one sampler per thread, shared by all inspector clients. It is started once
 * with the agent, and only a capture of allocations restarts it, because that erases its history. If another client
 * stops it, the next reading restarts it and reports that.
 */
export class HeapSampler implements Startable {
  readonly name = 'heap sampler';
  readonly phase: Phase = 'storage';
  readonly #deps: HeapSamplerDeps;
  #opening: Promise<Session> | undefined;
  #sinceMs = 0;
  #restarted = false;
  /** Stands in for readings during a capture, whose samples include garbage. */
  #beforeCapture: Promise<HeapReading> | undefined;
  /** The reading that all waiting callers share. */
  #next: { collectGarbage: boolean; readonly reading: Promise<HeapReading> } | undefined;
  #restUntilMs = 0;

  constructor(deps: HeapSamplerDeps) {
    this.#deps = deps;
  }

  /** Starts sampling. An agent that cannot be inspected runs without heap profiles. */
  async start(): Promise<void> {
    try {
      await this.#ensureSession();
    } catch (error) {
      this.#deps.logger.warn('heap profiles are not available', { error });
    }
  }

  /** Stops sampling permanently, unless another sampler of this thread still needs it. */
  async stop(): Promise<void> {
    const opening = this.#opening;
    this.#opening = undefined;
    const session = await opening?.catch(() => undefined);
    if (session === undefined) return;
    const { active, stopped } = sharedSessions();
    active.delete(session);
    stopped.push(session);
    if (active.size === 0) for (const each of stopped.splice(0)) each.disconnect();
  }

  /**
   * Reads the samples of the objects that have not been collected. Before Node.js 26, V8 collects garbage for this, which
   * stops the thread for about a millisecond per MB of heap.
   * @param options - `collectGarbage`: runs a full garbage collection first
   * @throws PROFILING_UNAVAILABLE
   */
  read({ collectGarbage }: { readonly collectGarbage: boolean }): Promise<HeapReading> {
    this.#next ??= { collectGarbage, reading: this.#readAfterRest() };
    this.#next.collectGarbage ||= collectGarbage;
    return this.#next.reading;
  }

  async #readAfterRest(): Promise<HeapReading> {
    const { clock } = this.#deps;
    const restMs = this.#restUntilMs - clock.monotonic();
    await (restMs > 0 ? sleep(clock, restMs) : setImmediate());
    const startMs = clock.monotonic();
    try {
      const session = await this.#ensureSession();
      if (this.#next?.collectGarbage === true) await keepAlive(session.post('HeapProfiler.collectGarbage'));
      return await (this.#beforeCapture ?? this.#readNow(session));
    } finally {
      this.#next = undefined;
      this.#restUntilMs = clock.monotonic() + REST_FACTOR * (clock.monotonic() - startMs);
    }
  }

  /**
   * Samples all allocations of a period, including objects that are collected. V8 keeps every such sample, so this mode
   * cannot stay on, and it changes modes only in a restart: afterwards, readings lack earlier allocations.
   * @throws ALLOCS_PROFILE_RUNNING, PROFILING_UNAVAILABLE, or the reason of the signal
   */
  async captureAllocations(durationMs: number, signal: AbortSignal): Promise<SampledHeap> {
    const opening = this.#ensureSession();
    const session = await opening;
    signal.throwIfAborted();
    if (this.#beforeCapture !== undefined)
      throw profilingError({ code: 'ALLOCS_PROFILE_RUNNING' }, 'allocation profiling already in use');
    this.#beforeCapture = this.#readNow(session);
    try {
      await this.#beforeCapture;
      await this.#restartSampling(session, WITH_GARBAGE);
      await sleep(this.#deps.clock, durationMs, { signal });
      return await readSampledHeap(session);
    } finally {
      try {
        if (this.#opening === opening) await this.#restartSampling(session);
      } finally {
        this.#beforeCapture = undefined;
      }
    }
  }

  async #readNow(session: Session): Promise<HeapReading> {
    let profile: SampledHeap;
    try {
      profile = await readSampledHeap(session);
    } catch (error) {
      this.#deps.logger.warn('restarting the heap sampler, which another inspector client had stopped', {
        error: errorMessage(error),
      });
      await this.#startSampling(session);
      this.#restarted = true;
      profile = await readSampledHeap(session);
    }
    return { profile, sinceMs: this.#sinceMs, restarted: this.#restarted };
  }

  /** Kept open permanently, because closing the session that started the sampler would stop it. */
  #ensureSession(): Promise<Session> {
    this.#opening ??= this.#open();
    return this.#opening;
  }

  async #open(): Promise<Session> {
    try {
      const session = await openSession();
      await this.#startSampling(session);
      sharedSessions().active.add(session);
      return session;
    } catch (error) {
      this.#opening = undefined;
      throw error;
    }
  }

  async #restartSampling(session: Session, mode?: typeof WITH_GARBAGE): Promise<void> {
    // Fails if another client has stopped the sampler.
    await session.post('HeapProfiler.stopSampling').catch(() => undefined);
    await this.#startSampling(session, mode);
    this.#restarted = false;
  }

  async #startSampling(session: Session, mode?: typeof WITH_GARBAGE): Promise<void> {
    try {
      // The inspector always asks V8 to collect garbage before each reading, but it joins a sampler that already runs.
      if (mode === undefined) engine.startHeapProfile?.({ sampleInterval: HEAP_INTERVAL_BYTES, stackDepth: 128 });
    } catch {
      // The sampler already runs.
    }
    await session.post('HeapProfiler.startSampling', { samplingInterval: HEAP_INTERVAL_BYTES, ...mode });
    this.#sinceMs = this.#deps.clock.now();
  }
}

async function readSampledHeap(session: Session): Promise<SampledHeap> {
  const { profile } = await session.post('HeapProfiler.getSamplingProfile');
  // The type definitions of Node.js lack the ids and samples.
  return profile as typeof profile & SampledHeap;
}
