import { SCHEDULER_TYPES } from '@steppe/domain';
import { TimeSlicer, type Clock, type Logger, type Metrics, type Random, type Timer } from '@steppe/runtime';
import { onBeat, SerialQueue } from '@steppe/runtime/internal';
import type { BlockedEvals } from '../blocked/blocked-evals.js';
import type { EvalBroker } from '../broker/eval-broker.js';
import { CORE_JOBS, coreEvaluation } from '../core/core-scheduler.js';
import { SCHEDULER_METRICS } from '../metrics.js';
import { PlanApplier } from '../plan/plan-applier.js';
import type { PlanQueue } from '../plan/plan-queue.js';
import type { PlanRejections } from '../plan/plan-rejection-tracker.js';
import { CancelReaper } from './cancel-reaper.js';
import { EvalFeed } from './eval-feed.js';
import { FailedEvalReaper } from './failed-eval-reaper.js';
import type { SchedulingStore } from './scheduling-store.js';

export interface SchedulingLeaderDeps {
  readonly broker: EvalBroker;
  readonly blocked: BlockedEvals;
  readonly queue: PlanQueue;
  readonly store: SchedulingStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly rejections?: PlanRejections | undefined;
  /** Interval of job garbage collection, in milliseconds; 5 minutes if absent or 0. */
  readonly jobGcIntervalMs?: number | undefined;
}

const CANCEL_INTERVAL_MS = 5_000;
const UNBLOCK_FAILED_INTERVAL_MS = 60_000;
const GAUGES_INTERVAL_MS = 1_000;
const CORE_INTERVAL_MS = 5 * 60_000;

/** One term of leadership, with everything that ends with it. */
interface Term {
  readonly ending: AbortController;
  readonly timers: readonly Timer[];
  /** Aborts when the broker is paused. */
  serving: AbortController | undefined;
}

/**
 * Runs the plan queue, plan applier, broker and blocked evaluations while this server leads its region, and cleans up
 * evaluations that workers failed to process.
 *
 * Every server reports state changes to {@link SchedulingLeader.feed}; servers that do not lead ignore them.
 */
export class SchedulingLeader {
  readonly feed: EvalFeed;
  readonly #deps: SchedulingLeaderDeps;
  readonly #applier: PlanApplier;
  readonly #canceled: CancelReaper;
  readonly #failed: FailedEvalReaper;
  readonly #applierRuns = new SerialQueue();
  #term: Term | undefined;

  constructor(deps: SchedulingLeaderDeps) {
    this.#deps = deps;
    this.feed = new EvalFeed(deps);
    this.#applier = new PlanApplier({
      ...deps,
      isCurrent: ({ evalId, evalToken }) => deps.broker.outstanding(evalId) === evalToken,
    });
    const { store } = deps;
    this.#canceled = new CancelReaper({ ...deps, writer: store, current: (id) => store.state().evaluation(id) });
    this.#failed = new FailedEvalReaper({ ...deps, writer: store, state: () => store.state() });
    deps.broker.onDidOvertake(() => {
      if (this.#term !== undefined) void this.#canceled.reap();
    });
  }

  get isLeading(): boolean {
    return this.#term !== undefined;
  }

  /** Starts leading, once this server's state includes all earlier writes. Does nothing if already leading. */
  gain(): void {
    if (this.#term !== undefined) return;
    const { queue, clock, blocked, jobGcIntervalMs } = this.#deps;
    const ending = new AbortController();
    queue.setEnabled(true);
    // Only one applier runs at a time, even if leadership returns while the last plan of the previous term is being
    // written.
    void this.#applierRuns.run(() => this.#applier.run(ending.signal));
    const timers = [
      onBeat(clock, CANCEL_INTERVAL_MS, () => void this.#canceled.reap()),
      clock.setTicker(UNBLOCK_FAILED_INTERVAL_MS, () => blocked.unblockFailed()),
      onBeat(clock, GAUGES_INTERVAL_MS, () => this.#report()),
      ...CORE_JOBS.map((jobId) =>
        clock.setTicker((jobId === 'job-gc' && jobGcIntervalMs) || CORE_INTERVAL_MS, () => this.#collect(jobId)),
      ),
    ];
    this.#term = { ending, timers, serving: undefined };
    this.#resume();
  }

  /** Stops leading and rejects all waiting callers. */
  lose(): void {
    const term = this.#term;
    if (term === undefined) return;
    this.#deps.queue.setEnabled(false);
    this.#pause();
    this.#term = undefined;
    for (const timer of term.timers) timer.cancel();
    // Otherwise, this server would keep reporting gauges for evaluations that the next leader now has.
    this.#report();
    term.ending.abort(new Error('leadership lost'));
  }

  /** Applies a change to the region's `PauseEvalBroker` setting. While it is on, evaluations are written but not processed. */
  configured(): void {
    if (this.#term === undefined) return;
    if (this.#deps.store.state().configuration.pauseEvalBroker) this.#pause();
    else this.#resume();
  }

  #resume(): void {
    const { broker, blocked, store } = this.#deps;
    if (this.#term === undefined || store.state().configuration.pauseEvalBroker || broker.isEnabled) return;
    broker.setEnabled(true);
    blocked.setEnabled(true);
    this.#term.serving = new AbortController();
    const { signal } = this.#term.serving;
    void this.#restore(signal);
    void this.#failed.run(signal);
  }

  /**
   * Loads the non-terminal evaluations in time slices, because there may be thousands. Each is read when its turn
   * comes.
   */
  async #restore(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    const turns = new TimeSlicer(clock);
    let state = store.state();
    const open = [...store.openEvaluations()];
    for (const evaluation of open) this.feed.announce(evaluation, (id) => state.node(id));
    for (const { id } of open) {
      if (turns.isOver) {
        await turns.next();
        if (signal.aborted) return;
        state = store.state();
      }
      const evaluation = state.evaluation(id);
      if (evaluation !== undefined) this.feed.restore([evaluation], state.placementIndex);
    }
  }

  #pause(): void {
    this.#term?.serving?.abort();
    this.#deps.broker.setEnabled(false);
    this.#deps.blocked.setEnabled(false);
    this.#canceled.clear();
  }

  /** Core evaluations are not stored; the next round replaces any that are lost. */
  #collect(jobId: (typeof CORE_JOBS)[number]): void {
    const { broker, store, random } = this.#deps;
    broker.enqueue(coreEvaluation(jobId, store.state().index, random));
  }

  #report(): void {
    const { broker, blocked, queue, metrics } = this.#deps;
    const { ready, unacked, pending, waiting, cancelable, byType } = broker.stats();
    const { blocked: all, escaped, quotaLimit } = blocked.stats();
    const gauges = { ready, unacked, pending, waiting, cancelable, blocked: all, escaped, quotaLimit } as const;
    for (const [name, value] of Object.entries(gauges)) {
      metrics.setGauge(SCHEDULER_METRICS[name as keyof typeof gauges], value);
    }
    // Types without evaluations are reported as 0, not left out.
    for (const type of new Set<string>([...SCHEDULER_TYPES, ...byType.keys()])) {
      metrics.setGauge(`nomad.broker.${type}.ready`, byType.get(type)?.ready ?? 0);
      metrics.setGauge(`nomad.broker.${type}.unacked`, byType.get(type)?.unacked ?? 0);
    }
    metrics.setGauge(SCHEDULER_METRICS.planQueueDepth, queue.depth);
  }
}
