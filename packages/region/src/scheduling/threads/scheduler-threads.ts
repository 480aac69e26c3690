import type { Evaluation } from '@steppe/domain';
import {
  sleep,
  type Clock,
  type LogFields,
  type Logger,
  type Phase,
  type Startable,
  type Timer,
} from '@steppe/runtime';
import { backoffMs } from '@steppe/runtime/internal';
import type { EvalSource, Planner, SchedulerContribution } from '@steppe/scheduler';
import type { StateStore } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { ThreadLink } from './thread-link.js';
import type { SchedulerThreadPort, ThreadRules } from './thread-messages.js';

export interface SchedulerThreadsDeps {
  readonly state: StateStore;
  /** Starts a thread that runs a `SchedulerThread`; `undefined` if threads are not available. */
  readonly spawn: (() => SchedulerThreadPort) | undefined;
  /** Absent without placement rules. */
  readonly rules?: ThreadRules | undefined;
  /** Why threads cannot load the placement rules, if that is why there is no `spawn`. Logged at the start. */
  readonly ruleObstacle?: LogFields;
  /** Awaited before each evaluation, so that the request that created it is answered first; default: no wait. */
  readonly yieldToReplies?: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** From this many nodes and allocations on, loading a thread takes long enough to do it in advance, and only once. */
const LARGE_STATE_ROWS = 1_000;
/** With a smaller state, an idle thread is terminated to free its memory. */
const IDLE_MS = 10 * 60_000;
/** How long threads are not used after one could not load the rules. */
const UNUSABLE_MS = 10 * 60_000;
/** A thread that dies is replaced at once. If that happens again, the delay starts here, and doubles each time. */
const MIN_BACKOFF_MS = 1_000;
/** Well below the time after which the broker takes an evaluation back. */
const MAX_BACKOFF_MS = 30_000;
/** The death of a thread that has run this long counts as the first one. */
const STABLE_MS = 5 * 60_000;

/**
 * Runs schedulers in a thread to keep the server's event loop free. All workers share one thread, because writing a
 * placement costs the main thread more than finding it costs this one. If the thread dies, its evaluations fail, and a
 * new thread processes them again.
 */
export class SchedulerThreads implements Startable {
  readonly name = 'scheduler-threads';
  /** Starts before the workers, which start and stop with the work phase. */
  readonly phase: Phase = 'membership';
  readonly #deps: SchedulerThreadsDeps;
  #link: ThreadLink | undefined;
  #idle: Timer | undefined;
  #unlisten: (() => void) | undefined;
  #unusableUntilMs = Number.NEGATIVE_INFINITY;
  #respawnAtMs = Number.NEGATIVE_INFINITY;
  #deaths = 0;

  constructor(deps: SchedulerThreadsDeps) {
    this.#deps = deps;
  }

  /** Also false for a while after a thread could not load the placement rules. */
  get areAvailable(): boolean {
    return this.#deps.spawn !== undefined && this.#deps.clock.monotonic() >= this.#unusableUntilMs;
  }

  /** Number of running threads. */
  get count(): number {
    return this.#running() === undefined ? 0 : 1;
  }

  async start(): Promise<void> {
    const { state, ruleObstacle, logger } = this.#deps;
    if (ruleObstacle !== undefined) {
      logger.warn('scheduling on the main thread, because threads cannot load all placement rules', ruleObstacle);
    }
    this.#unlisten = state.onDidCommit((commit) => this.#running()?.didCommit(commit));
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    this.#idle?.cancel();
    await this.#running()?.end('the server is stopping');
  }

  /** Creates a scheduler of this type that runs in the thread. */
  schedulerOf(type: string): SchedulerContribution {
    return { type, process: (evaluation, planner, { signal }) => this.#process(evaluation, planner, signal) };
  }

  /** Wraps a source so that no evaluation is dequeued, and none times out, while the thread loads a large state. */
  whenLoaded(source: EvalSource): EvalSource {
    return {
      dequeue: async (types, options) => {
        if (this.#backoffMs() > 0) await this.#backOff(options.signal);
        if (!options.signal.aborted && this.areAvailable && this.#isStateLarge()) await this.#ensureThread().loaded();
        return options.signal.aborted ? undefined : source.dequeue(types, options);
      },
      ack: (evalId, token) => source.ack(evalId, token),
      nack: (evalId, token) => source.nack(evalId, token),
    };
  }

  async #process(evaluation: Evaluation, planner: Planner, signal: AbortSignal): Promise<void> {
    await this.#deps.yieldToReplies?.();
    if (this.#backoffMs() > 0) await this.#backOff(signal);
    signal.throwIfAborted();
    const link = this.#ensureThread();
    this.#idle?.cancel();
    try {
      await link.process(evaluation, planner, signal);
    } finally {
      if (!link.hasEnded && link.isIdle) this.#endLater(link);
    }
  }

  #backoffMs(): number {
    return this.#respawnAtMs - this.#deps.clock.monotonic();
  }

  /** Resolves when a thread may be started, or the signal aborts. */
  async #backOff(signal: AbortSignal): Promise<void> {
    try {
      await sleep(this.#deps.clock, this.#backoffMs(), { signal });
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  #didDie(startedMs: number): void {
    const nowMs = this.#deps.clock.monotonic();
    this.#deaths = nowMs - startedMs >= STABLE_MS ? 1 : this.#deaths + 1;
    if (this.#deaths > 1)
      this.#respawnAtMs = nowMs + backoffMs({ baseMs: MIN_BACKOFF_MS, maxMs: MAX_BACKOFF_MS }, this.#deaths - 1);
  }

  #endLater(link: ThreadLink): void {
    this.#idle?.cancel();
    this.#idle = this.#deps.clock.setTimer(IDLE_MS, () => {
      if (!link.hasEnded && !this.#isStateLarge()) void link.end('the scheduler thread was idle');
    });
  }

  #isStateLarge(): boolean {
    const snapshot = this.#deps.state.snapshot();
    return snapshot.count(NODES) + snapshot.count(ALLOCATIONS) >= LARGE_STATE_ROWS;
  }

  #running(): ThreadLink | undefined {
    if (this.#link?.hasEnded === true) this.#link = undefined;
    return this.#link;
  }

  /** Starts the thread unless it is running. */
  #ensureThread(): ThreadLink {
    const { spawn, rules, state, clock, logger } = this.#deps;
    if (spawn === undefined) throw new Error('scheduler threads are not available');
    const onUnusable = (error: string): void => this.#giveUp(error);
    const startedMs = clock.monotonic();
    const onDied = (): void => this.#didDie(startedMs);
    this.#link = this.#running() ?? new ThreadLink({ port: spawn(), state, rules, clock, logger, onUnusable, onDied });
    return this.#link;
  }

  #giveUp(error: string): void {
    const { rules, clock, logger } = this.#deps;
    this.#unusableUntilMs = clock.monotonic() + UNUSABLE_MS;
    logger.error('scheduling on the main thread, because a thread failed to load the placement rules', {
      extensions: rules?.extensions.map(({ name }) => name).join(', '),
      error,
    });
  }
}
