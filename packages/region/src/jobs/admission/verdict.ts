import type { Job } from '@steppe/domain';
import { problemText } from '@steppe/domain/internal';
import type { AdmissionOperation } from '@steppe/extension';
import type { StateReader } from '@steppe/state';
import { regionError } from '../../errors.js';

/** The combined decision of all admission rules. Each text names its rule. */
export interface Verdict {
  /** The job with the changes of the rules. */
  readonly job: Job;
  readonly refusals: readonly string[];
  readonly warnings: readonly string[];
  /** Set if a rule threw, timed out or returned nonsense. */
  readonly failure?: string;
}

/** Returns the verdict on a valid job. Synchronous, for use in a transaction; callers must not catch what it throws. */
export type Review = (reader: StateReader, job: Job, operation: AdmissionOperation) => Verdict;

/** The review of a server without admission rules. */
export const admitAll: Review = (_reader, job) => ({ job, refusals: [], warnings: [] });

/** Why a job is not admitted; empty if it is. */
export const objectionsOf = ({ refusals, failure }: Verdict): readonly string[] =>
  failure === undefined ? refusals : [...refusals, failure];

/** @throws JOB_ADMISSION_REFUSED, JOB_ADMISSION_FAILED */
export function requireAdmitted(verdict: Verdict): Verdict {
  const { refusals, failure } = verdict;
  if (refusals.length > 0) throw regionError('JOB_ADMISSION_REFUSED', problemText(refusals));
  if (failure !== undefined) throw regionError('JOB_ADMISSION_FAILED', failure);
  return verdict;
}
