import type { Evaluation, Plan, PlanResult } from '@steppe/domain';
import type { PlannerBackend } from '@steppe/scheduler';

/** What a worker has done with an evaluation. */
export interface Processing {
  readonly evaluation: Evaluation;
  readonly plans: readonly Plan[];
  readonly results: readonly PlanResult[];
  /** Whether the leader has rejected a part of a plan. */
  readonly isPartial: boolean;
  /** Its follow-up and blocked evaluations. */
  readonly created: readonly Evaluation[];
}

interface Watcher {
  /** The plan waits for the result. */
  willSubmit(plan: Plan, isRepeated: boolean): Promise<void> | undefined;
  didProcess(processing: Processing): void;
}

/** Shows the requests of workers to a watcher, on their way to the leader. */
export function watchedBackend(backend: PlannerBackend, watcher: Watcher): PlannerBackend {
  const byToken = new Map<
    string,
    { plans: Plan[]; results: PlanResult[]; created: Evaluation[]; isPartial: boolean; hasEnded: boolean }
  >();
  const recordOf = (token: string) => {
    const record = byToken.get(token) ?? { plans: [], results: [], created: [], isPartial: false, hasEnded: false };
    byToken.set(token, record);
    return record;
  };
  const end = (evaluation: Evaluation, token: string): void => {
    const record = recordOf(token);
    if (!record.hasEnded) watcher.didProcess({ ...record, evaluation });
    record.hasEnded = true;
  };
  return {
    stateAt: (...args) => backend.stateAt(...args),
    createEval: (evaluation, token) => {
      recordOf(token).created.push(evaluation);
      return backend.createEval(evaluation, token);
    },
    reblockEval: (evaluation, token) => {
      end(evaluation, token);
      return backend.reblockEval(evaluation, token);
    },
    updateEval: (evaluation, token) => {
      end(evaluation, token);
      return backend.updateEval(evaluation, token);
    },
    submitPlan: async (plan) => {
      const record = recordOf(plan.evalToken);
      record.plans.push(plan);
      await watcher.willSubmit(plan, record.isPartial);
      const result = await backend.submitPlan(plan);
      record.results.push(result);
      record.isPartial ||= result.refreshIndex > 0;
      return result;
    },
  };
}
