import { errorMessage } from '@steppe/values';
import { sleep, type Clock, type Logger, type Phase, type Startable } from '@steppe/runtime';
import type { Session } from 'node:inspector/promises';
import { profilingError } from '../errors.js';
import { keepAlive, openSession } from '../inspector/inspector-session.js';
import type { SampledHeap } from './heap-samples.js';

/** Average number of allocated bytes per sample. This is Go's rate, which is cheap enough for continuous sampling. */
export const HEAP_INTERVAL_BYTES = 524_288;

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

/** A snapshot of the sampler's data. */
export interface HeapSnapshot {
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
  #beforeCapture: Promise<HeapSnapshot> | undefined;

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
   * Reads the samples of live objects. V8 collects garbage for this, which stops the thread for about 0.15 s with a heap of
   * 235 MB.
   * @param options - `collectGarbage`: runs a full garbage collection first, which takes as long again
   * @throws PROFILING_UNAVAILABLE
   */
  async read({ collectGarbage }: { readonly collectGarbage: boolean }): Promise<HeapSnapshot> {
    const session = await this.#ensureSession();
    if (collectGarbage) await keepAlive(session.post('HeapProfiler.collectGarbage'));
    return this.#beforeCapture ?? this.#snapshot(session);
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
    this.#beforeCapture = this.#snapshot(session);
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

  async #snapshot(session: Session): Promise<HeapSnapshot> {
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

  async #restartSampling(session: Session, mode: object = {}): Promise<void> {
    // Fails if another client has stopped the sampler.
    await session.post('HeapProfiler.stopSampling').catch(() => undefined);
    await this.#startSampling(session, mode);
    this.#restarted = false;
  }

  async #startSampling(session: Session, mode: object = {}): Promise<void> {
    await session.post('HeapProfiler.startSampling', { samplingInterval: HEAP_INTERVAL_BYTES, ...mode });
    this.#sinceMs = this.#deps.clock.now();
  }
}

async function readSampledHeap(session: Session): Promise<SampledHeap> {
  const { profile } = await session.post('HeapProfiler.getSamplingProfile');
  // The type definitions of Node.js lack the ids and samples.
  return profile as typeof profile & SampledHeap;
}
