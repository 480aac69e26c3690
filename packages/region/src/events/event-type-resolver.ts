import type { Allocation, Deployment, Evaluation, Job, JobKey } from '@steppe/domain';
import { JOBS, type Commit } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';
import { isNew } from './written-rows.js';

/** Event types by trigger, for evaluations that are created in the same commit as the change that triggers them. */
const BY_TRIGGER: Readonly<Record<string, string>> = {
  'alloc-failure': 'AllocationUpdated',
  reconnect: 'AllocationUpdated',
  'job-deregister': 'AllocationUpdated',
  'alloc-stop': 'AllocationUpdateDesiredStatus',
  'node-drain': 'AllocationUpdateDesiredStatus',
  'deployment-watcher': 'AllocationUpdateDesiredStatus',
  preemption: 'PlanResult',
};

/** The job versions, evaluations, allocations and deployments that a commit writes. */
export interface SchedulingRows {
  readonly versions: readonly Job[];
  readonly evaluations: readonly Evaluation[];
  readonly allocations: readonly Allocation[];
  readonly deployments: readonly Deployment[];
}

/**
 * Determines the event types of a commit. Only deployments record the type; for all other writes, it is inferred from
 * the rows that change together.
 */
export class EventTypeResolver {
  readonly #index: number;
  /** Event types that deployments record, by job. */
  readonly #ofDeployments = new Map<string, string>();
  /** Writes that registered, stopped or deleted jobs, by job. */
  readonly #ofJobs = new Map<string, string>();
  /** Other writes that changed a job's evaluations or allocations, by job. */
  readonly #ofScheduling = new Map<string, string>();

  constructor(commit: Commit, { versions, evaluations, allocations, deployments }: SchedulingRows) {
    this.#index = commit.index;
    for (const deployment of deployments) {
      const { namedChange } = deployment;
      if (namedChange?.modifyIndex === commit.index) this.#ofDeployments.set(jobOf(deployment), namedChange.name);
    }
    for (const row of versions) {
      this.#ofJobs.set(jobKey(row), row.stop ? 'JobDeregistered' : 'JobRegistered');
    }
    const evaluated = new Set(evaluations.map(jobOf));
    for (const { op, table, key } of commit.mutations) {
      if (op !== 'delete' || table !== JOBS.name) continue;
      // Only garbage collection deletes a job without creating an evaluation.
      this.#ofJobs.set(key, evaluated.has(key) ? 'JobDeregistered' : 'JobBatchDeregistered');
    }
    for (const evaluation of evaluations) this.#ofScheduling.set(jobOf(evaluation), 'EvaluationUpdated');
    for (const evaluation of evaluations)
      if (isOfPlan(evaluation)) this.#ofScheduling.set(jobOf(evaluation), 'PlanResult');
    for (const each of allocations) this.#ofScheduling.set(jobOf(each), this.ofAllocation(each));
  }

  /** `undefined` if only the metadata of one of its versions has changed, which causes no event. */
  ofJob(key: string): string | undefined {
    return this.#ofDeployments.get(key) ?? this.#ofJobs.get(key) ?? this.#ofScheduling.get(key);
  }

  ofDeployment(deployment: Deployment): string {
    const key = jobOf(deployment);
    return this.#ofDeployments.get(key) ?? this.#ofScheduling.get(key) ?? 'PlanResult';
  }

  ofEvaluation(evaluation: Evaluation): string {
    if (isOfPlan(evaluation)) return 'PlanResult';
    const { triggeredBy } = evaluation;
    const named = this.#ofDeployments.get(jobOf(evaluation));
    if (named !== undefined) return named;
    // Nomad writes the evaluation of a scaled job separately.
    const ofJob = triggeredBy === 'job-scaling' ? undefined : this.#ofJobs.get(jobOf(evaluation));
    return ofJob ?? (isNew(evaluation) ? BY_TRIGGER[triggeredBy] : undefined) ?? 'EvaluationUpdated';
  }

  ofAllocation(allocation: Allocation): string {
    if (allocation.allocModifyIndex !== this.#index) return 'AllocationUpdated';
    const named = this.#ofDeployments.get(jobOf(allocation));
    if (named !== undefined) return named;
    const isPlanned =
      isNew(allocation) ||
      allocation.desiredStatus === 'evict' ||
      this.#ofScheduling.get(jobOf(allocation)) === 'PlanResult';
    return isPlanned ? 'PlanResult' : 'AllocationUpdateDesiredStatus';
  }
}

const jobOf = ({ namespace, jobId }: { readonly namespace: string; readonly jobId: string }): string =>
  jobKey({ namespace, id: jobId } satisfies JobKey);

/** A plan updates the index of its evaluation, which is still pending. Nothing else writes a pending evaluation again. */
const isOfPlan = (evaluation: Evaluation): boolean => evaluation.status === 'pending' && !isNew(evaluation);
