import type { Job, NewEvaluation } from '@steppe/domain';
import { newEvaluation } from '@steppe/domain';
import type { StateTransaction } from '@steppe/state';
import { EVALUATIONS } from '@steppe/state';
import { evaluationsOfJob } from '../scheduling/job-rows.js';

/**
 * Records a refused launch as a failed evaluation of the periodic job, where the job's owner can read it. It replaces
 * the record of the previous refusal, so that a frequent schedule does not fill the state.
 */
export function putRefusedLaunch(tx: StateTransaction, parent: Job, details: NewEvaluation, reason: string): void {
  for (const { id, triggeredBy, status } of Array.from(evaluationsOfJob(tx, parent))) {
    if (triggeredBy === details.triggeredBy && status === 'failed') tx.delete(EVALUATIONS, id);
  }
  const statusDescription = `launch refused: ${reason}`;
  tx.put(EVALUATIONS, { ...newEvaluation(parent, details), status: 'failed', statusDescription });
}
