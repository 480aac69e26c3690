import type { Job } from '@steppe/domain';
import type { StateStore } from '@steppe/state';
import { examineJob, type ExaminedJob } from '../admit-job.js';
import type { JobSettings } from '../job-settings.js';
import type { JobAuthor } from '../store-job.js';
import { withReview, type WithAdmissions } from './job-admissions.js';
import { reviewSubmission } from './review-submission.js';
import { objectionsOf } from './verdict.js';

interface ExamineDeps extends WithAdmissions {
  readonly settings: JobSettings;
  readonly state: Pick<StateStore, 'snapshot'>;
}

/** Validates a job, and reports the refusals and failures of admission rules as its problems. */
export async function examineWithRules(
  given: Job,
  author: Pick<JobAuthor, 'caller' | 'callerSignal'>,
  deps: ExamineDeps,
): Promise<ExaminedJob> {
  const snapshot = deps.state.snapshot();
  const examined = examineJob(snapshot, given, deps.settings);
  if (examined.problems.length > 0) return examined;
  const verdict = await withReview(deps, author, (review) =>
    reviewSubmission(review, snapshot, examined.job, 'validate'),
  );
  return { job: verdict.job, problems: objectionsOf(verdict), warnings: [...examined.warnings, ...verdict.warnings] };
}
