import type { Evaluation } from '@steppe/domain';
import { Deferred, TimeSlicer } from '@steppe/runtime';
import {
  builtInScheduler,
  type BuiltInScheduler,
  type Planner,
  type SchedulerContribution,
  type SchedulerDeps,
} from '@steppe/scheduler';
import { isSmallEvaluation, UnwrittenPlans } from '@steppe/scheduler/internal';
import type { Leadership, StateStore } from '@steppe/state';
import { describeMissingRule, type RegionRules } from '../contributions/region-rules.js';
import { isQuickSearch } from './quick-search.js';
import type { SchedulerThreads } from './threads/scheduler-threads.js';

export interface EvaluationRouterDeps extends SchedulerDeps {
  readonly threads: Pick<SchedulerThreads, 'areAvailable' | 'schedulerOf'>;
  readonly state: Pick<StateStore, 'snapshot'>;
  readonly leadership: Pick<Leadership, 'isLeader'>;
  /** The region's rules. If they are absent, no rule counts as missing. */
  readonly regionRules?: Pick<RegionRules, 'missing'>;
  /** Default: {@link isQuickSearch}. */
  readonly isQuick?: typeof isQuickSearch;
}

/** With less time in each turn of the event loop, placing falls behind a burst of registrations. */
const SLICE_MS = 10;
/** A busy server reads the thread's answers only now and then. A longer queue would delay urgent evaluations. */
const MAX_QUEUED_IN_THREAD = 8;

/**
 * Runs each evaluation of the built-in schedulers on the main thread or in the scheduler thread. On the leader, a small
 * evaluation frees its worker before its plan is written, so that plans share commits.
 */
export class EvaluationRouter {
  readonly #deps: EvaluationRouterDeps;
  readonly #turns: TimeSlicer;
  readonly #hasRules: boolean;
  /** The small evaluations whose plans may be unwritten. Neither thread sees those of the other. */
  readonly #planning = { here: new Set<Promise<void>>(), inThread: new Set<Promise<void>>() };
  readonly #queuedInThread = new Set<Planner>();

  constructor(deps: EvaluationRouterDeps) {
    this.#deps = { unwrittenPlans: new UnwrittenPlans(), ...deps };
    this.#turns = new TimeSlicer(deps.clock, SLICE_MS);
    this.#hasRules = (deps.rules ?? []).length > 0;
  }

  schedulerOf(type: BuiltInScheduler): SchedulerContribution {
    const { threads } = this.#deps;
    const here = builtInScheduler(type, this.#deps);
    return {
      type,
      process: (evaluation, planner, options) => {
        // If this server lacks a placement filter, the broker redelivers the evaluation, possibly to a server that has
        // it. Stopping a job needs no filter.
        const filter = this.#deps.regionRules?.missing().find(({ isFilter }) => isFilter);
        if (filter !== undefined && planner.state.job(evaluation.namespace, evaluation.jobId)?.stop === false)
          return Promise.reject(new Error(describeMissingRule(filter)));
        // The thread only knows the region's state, which does not contain a planned job.
        if (evaluation.annotatePlan) return here.process(evaluation, planner, options);
        const isSmall = isSmallEvaluation(evaluation, planner.state);
        const isHere = !threads.areAvailable || (isSmall && this.#isQuick(evaluation, planner));
        const run = (chosen: Planner): Promise<void> =>
          (isHere ? here : threads.schedulerOf(type)).process(evaluation, chosen, options);
        return isSmall ? this.#runSmall(planner, isHere, run) : run(planner);
      },
    };
  }

  #isQuick({ namespace, jobId }: Evaluation, planner: Planner): boolean {
    const { state, isQuick = isQuickSearch } = this.#deps;
    // A rule of an extension may hang.
    return !this.#hasRules && isQuick(planner.state.job(namespace, jobId), state.snapshot());
  }

  async #runSmall(planner: Planner, isHere: boolean, run: (planner: Planner) => Promise<void>): Promise<void> {
    const { here, inThread } = this.#planning;
    const [own, others] = isHere ? [here, inThread] : [inThread, here];
    if (others.size > 0 || (isHere && this.#turns.isOver)) {
      await Promise.all(others);
      // This also lets the request that has caused the evaluation be answered first.
      await this.#turns.next();
      await planner.refresh?.();
    }
    // Other servers do not see the leader's unwritten plans, so that more of theirs would only be rejected.
    if (!this.#deps.leadership.isLeader) return run(planner);
    const planned = new Deferred<void>();
    own.add(planned.promise);
    const willWrite = (): void => {
      this.#queuedInThread.delete(planner);
      planner.freeWorker?.();
    };
    const didPlan = (): void => {
      willWrite();
      own.delete(planned.promise);
      planned.resolve();
    };
    if (!isHere && !this.#hasRules && this.#queuedInThread.add(planner).size < MAX_QUEUED_IN_THREAD)
      planner.freeWorker?.();
    await run(observed(planner, willWrite, didPlan)).finally(didPlan);
  }
}

function observed(planner: Planner, willWrite: () => void, didPlan: () => void): Planner {
  const after =
    <Input, Output>(notify: () => void, call: (input: Input) => Output) =>
    (input: Input): Output => {
      notify();
      return call(input);
    };
  return {
    state: planner.state,
    ...(planner.refresh && { refresh: planner.refresh.bind(planner) }),
    submitPlan: after(willWrite, (plan) => planner.submitPlan(plan)),
    createEval: after(willWrite, (evaluation) => planner.createEval(evaluation)),
    updateEval: after(didPlan, (evaluation) => planner.updateEval(evaluation)),
    reblockEval: after(didPlan, (evaluation) => planner.reblockEval(evaluation)),
  };
}
