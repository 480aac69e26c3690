import { newEvaluation, type Evaluation, type NewEvaluation } from '@steppe/domain';

/** Creates an evaluation that continues the work of another one on the same job. */
export function followUpEvaluation(previous: Evaluation, details: Omit<NewEvaluation, 'previousEval'>): Evaluation {
  return newEvaluation({ ...previous, id: previous.jobId }, { ...details, previousEval: previous.id });
}
