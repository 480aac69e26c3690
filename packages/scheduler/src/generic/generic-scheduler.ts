import type { Evaluation } from '@steppe/domain';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { blockedEvalOf, learnt } from '../evaluation/blocked-eval.js';
import { runAttempts } from '../evaluation/run-attempts.js';
import { isSmallEvaluation } from '../evaluation/small-evaluation.js';
import { isRefused } from '../evaluation/triggers.js';
import type { UnwrittenPlans } from '../evaluation/unwritten-plans.js';
import type { UnwrittenAllocations } from '../placement/placement-context.js';
import { FollowUps } from '../reconcile/follow-ups.js';
import { guardRules, type GuardedRule } from '../rules/guarded-rule.js';
import type { PlacementRule } from '../rules/placement-rule.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { Planner } from '../worker/planner.js';
import type { SchedulerContribution } from '../worker/scheduler-contribution.js';
import { GenericAttempt } from './generic-attempt.js';

/** Dependencies of the built-in schedulers. */
export interface SchedulerDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** Filter and score nodes, in addition to the constraints and affinities of jobs. */
  readonly rules?: readonly PlacementRule[];
  /** Receives the failures of rules. */
  readonly logger?: Logger;
  /** Shared by the schedulers of one thread. @internal */
  readonly unwrittenPlans?: UnwrittenPlans;
}

const MAX_ATTEMPTS = { service: 5, batch: 2 } as const;

/** Scheduler for service and batch jobs, which run a number of allocations on any feasible nodes. */
export class GenericScheduler implements SchedulerContribution {
  readonly type: keyof typeof MAX_ATTEMPTS;
  readonly #deps: SchedulerDeps;
  readonly #rules: readonly GuardedRule[];

  /** @throws PLACEMENT_RULE_INVALID */
  constructor({ type }: Pick<GenericScheduler, 'type'>, deps: SchedulerDeps) {
    this.type = type;
    this.#deps = deps;
    this.#rules = guardRules(deps.rules ?? [], deps);
  }

  /** @throws REFRESH_MISSING */
  async process(evaluation: Evaluation, planner: Planner): Promise<void> {
    if (await isRefused(this.type, evaluation, planner)) return;
    const { random, clock, unwrittenPlans } = this.#deps;
    const nowMs = clock.now();
    const followUps = new FollowUps(evaluation, { random, nowMs });
    const make = (state: SchedulingState, unwritten?: UnwrittenAllocations): GenericAttempt =>
      new GenericAttempt({ evaluation, state, nowMs, followUps, rules: this.#rules, unwritten }, { random });
    const refresh = planner.refresh?.bind(planner);
    const { attempt, isExhausted } = await runAttempts(
      planner,
      { limit: MAX_ATTEMPTS[this.type], followUps, retriesWithoutRefresh: false },
      (state) =>
        unwrittenPlans !== undefined && refresh !== undefined && isSmallEvaluation(evaluation, state)
          ? unwrittenPlans.decide({ state, refresh, make })
          : { attempt: make(state) },
    );
    await this.#finish(evaluation, attempt, isExhausted, planner);
  }

  async #finish(
    evaluation: Evaluation,
    attempt: GenericAttempt,
    isExhausted: boolean,
    planner: Planner,
  ): Promise<void> {
    const { failures, books } = attempt;
    const { queued, findings } = books;
    const outcome = {
      queuedAllocations: queued,
      failedTgAllocs: failures,
      planAnnotations: books.annotations,
      deploymentId: books.deploymentId(failures),
    };
    const hasFailed = Object.keys(failures).length > 0;
    // One that was blocked by conflicts would keep being retried every minute.
    if (
      hasFailed &&
      !isExhausted &&
      evaluation.status === 'blocked' &&
      evaluation.triggeredBy !== 'max-plan-attempts'
    ) {
      await planner.reblockEval({ ...evaluation, ...outcome, ...learnt(findings) });
      return;
    }
    // Differs from Nomad: also blocks when a delayed reschedule is pending, which does not help the unplaced
    // allocations.
    const blocked =
      hasFailed || isExhausted
        ? blockedEvalOf(evaluation, this.#deps.random, { findings, failures, queued, byConflicts: isExhausted })
        : undefined;
    if (blocked !== undefined) await planner.createEval(blocked);
    await planner.updateEval({
      ...evaluation,
      ...outcome,
      status: isExhausted ? 'failed' : 'complete',
      statusDescription: isExhausted ? `maximum attempts reached (${MAX_ATTEMPTS[this.type]})` : '',
      blockedEval: blocked?.id ?? '',
    });
  }
}
