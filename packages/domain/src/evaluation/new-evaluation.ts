import type { Job } from '../job/job.js';
import { EVALUATION_WIRE, type Evaluation, type EvaluationStatus, type EvaluationTrigger } from './evaluation.js';

/** The fields of a job that an evaluation needs. */
export type EvaluatedJob = Pick<Job, 'namespace' | 'id' | 'type' | 'priority' | 'jobModifyIndex'>;

type GivenElsewhere =
  | 'namespace'
  | 'jobId'
  | 'type'
  | 'priority'
  | 'jobModifyIndex'
  | 'triggeredBy'
  | 'status'
  | 'createTimeMs'
  | 'modifyTimeMs';

/** The fields of a new evaluation that do not come from its job. Omitted fields are empty. */
export interface NewEvaluation extends Partial<Omit<Evaluation, GivenElsewhere>> {
  /** Generated outside of transactions, which may run more than once. */
  readonly id: string;
  readonly triggeredBy: EvaluationTrigger;
  /** Defaults to `pending`: ready to be processed. */
  readonly status?: EvaluationStatus;
  /** Unix milliseconds; 0 for an evaluation without a creation time. */
  readonly nowMs: number;
}

/** Creates an evaluation of a job. */
export function newEvaluation(job: EvaluatedJob, { nowMs, ...fields }: NewEvaluation): Evaluation {
  return {
    ...EVALUATION_WIRE.empty,
    status: 'pending',
    ...fields,
    namespace: job.namespace,
    priority: job.priority,
    type: job.type,
    jobId: job.id,
    jobModifyIndex: job.jobModifyIndex,
    createTimeMs: nowMs,
    modifyTimeMs: nowMs,
  };
}
