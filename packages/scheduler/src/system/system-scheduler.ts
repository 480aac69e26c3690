import type { Evaluation } from '@steppe/domain';
import { blockedEvalOf, learnt } from '../evaluation/blocked-eval.js';
import { runAttempts } from '../evaluation/run-attempts.js';
import { isRefused } from '../evaluation/triggers.js';
import type { SchedulerDeps } from '../generic/generic-scheduler.js';
import { FollowUps } from '../reconcile/follow-ups.js';
import { guardRules, type GuardedRule } from '../rules/guarded-rule.js';
import type { Planner } from '../worker/planner.js';
import type { SchedulerContribution } from '../worker/scheduler-contribution.js';
import { SystemAttempt } from './system-attempt.js';

const MAX_ATTEMPTS = { system: 5, sysbatch: 2 } as const;

/**
 * Scheduler for system and sysbatch jobs, which run on every feasible node; sysbatch jobs run to completion.
 *
 * Differs from Nomad: every full node gets a blocked evaluation, not only the first one.
 */
export class SystemScheduler implements SchedulerContribution {
  readonly type: keyof typeof MAX_ATTEMPTS;
  readonly #deps: SchedulerDeps;
  readonly #rules: readonly GuardedRule[];

  /** @throws PLACEMENT_RULE_INVALID */
  constructor({ type }: Pick<SystemScheduler, 'type'>, deps: SchedulerDeps) {
    this.type = type;
    this.#deps = deps;
    this.#rules = guardRules(deps.rules ?? [], deps);
  }

  async process(evaluation: Evaluation, planner: Planner): Promise<void> {
    if (await isRefused(this.type, evaluation, planner)) return;
    const limit = MAX_ATTEMPTS[this.type];
    const { random, clock } = this.#deps;
    const nowMs = clock.now();
    const followUps = new FollowUps(evaluation, { random, nowMs });
    const { attempt, isExhausted } = await runAttempts(
      planner,
      { limit, followUps, retriesWithoutRefresh: true },
      (state) => ({
        attempt: new SystemAttempt({ evaluation, state, nowMs, followUps, rules: this.#rules }, { random }),
      }),
    );
    const { failures, books } = attempt;
    const { queued, annotations } = books;
    const outcome = {
      queuedAllocations: queued,
      failedTgAllocs: failures,
      planAnnotations: annotations,
      deploymentId: books.deploymentId(failures),
    };
    if (isExhausted) {
      const statusDescription = `maximum attempts reached (${limit})`;
      const { findings } = books;
      const retry = blockedEvalOf(evaluation, random, { findings, failures: {}, queued, byConflicts: true });
      await planner.createEval(retry);
      await planner.updateEval({
        ...evaluation,
        ...outcome,
        status: 'failed',
        statusDescription,
        blockedEval: retry.id,
      });
      return;
    }
    await this.#finish({ ...evaluation, ...outcome }, attempt, planner);
  }

  async #finish(
    evaluation: Evaluation,
    { full, books, waitsForVolumes }: SystemAttempt,
    planner: Planner,
  ): Promise<void> {
    const { findings } = books;
    // The evaluation keeps waiting for its own node. One without a node waits for CSI volumes, on behalf of all nodes.
    const isForVolumes =
      evaluation.status === 'blocked' && evaluation.triggeredBy === 'queued-allocs' && evaluation.nodeId === '';
    const staysBlocked = isForVolumes
      ? waitsForVolumes
      : evaluation.status === 'blocked' && full.has(evaluation.nodeId);
    let blockedEval = '';
    if (waitsForVolumes && !isForVolumes) {
      const { failedTgAllocs: failures, queuedAllocations: queued } = evaluation;
      const blocked = blockedEvalOf(evaluation, this.#deps.random, { findings, failures, queued });
      await planner.createEval(blocked);
      blockedEval = blocked.id;
    }
    for (const [nodeId, metrics] of full) {
      if (staysBlocked && nodeId === evaluation.nodeId) continue;
      const failures = Object.fromEntries(metrics);
      const queued = Object.fromEntries([...metrics.keys()].map((group) => [group, 1]));
      const blocked = blockedEvalOf(evaluation, this.#deps.random, { findings, failures, queued, nodeId });
      await planner.createEval(blocked);
      blockedEval ||= blocked.id;
    }
    if (staysBlocked) await planner.reblockEval({ ...evaluation, ...learnt(findings) });
    else await planner.updateEval({ ...evaluation, status: 'complete', statusDescription: '', blockedEval });
  }
}
