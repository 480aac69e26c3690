import type { Job } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { readJob } from '../../scheduling/job-rows.js';
import { isUnchanged } from '../admit-job.js';
import type { Review, Verdict } from './verdict.js';

/** Reviews a job that a caller has sent. No rule can object to one that only stops the stored job. */
export function reviewSubmission(
  review: Review,
  reader: StateReader,
  given: Job,
  operation: 'register' | 'revert' | 'plan' | 'validate',
): Verdict {
  const stored = given.stop ? readJob(reader, given) : undefined;
  const onlyStops = (job: Job): boolean => stored !== undefined && isUnchanged({ ...stored, stop: true }, job);
  if (onlyStops(given)) return { job: given, refusals: [], warnings: [] };
  const verdict = review(reader, given, operation);
  // The file of a job that rules have changed equals the stored job only after the same changes.
  return onlyStops(verdict.job) ? { job: verdict.job, refusals: [], warnings: verdict.warnings } : verdict;
}
