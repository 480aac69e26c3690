import type { Job, JobKey } from '@steppe/domain';
import type { StateReader, StateTransaction } from '@steppe/state';
import { authorizeRevertTarget } from '../apps/record-write.js';
import { regionError } from '../errors.js';
import { jobVersions } from '../scheduling/job-rows.js';
import { markVersion } from '../scheduling/version-marks.js';
import { rejectionReason, type JobAuthor } from './store-job.js';

interface StableMark extends Pick<JobAuthor, 'authorize'> {
  readonly version: number;
  readonly isStable: boolean;
}

/** The versions of a job, the newest first, without stable ones that their namespace or node pool no longer allows. */
export const revertibleVersions = (reader: StateReader, key: JobKey): readonly Job[] =>
  jobVersions(reader, key).filter((version) => !version.stable || rejectionReason(reader, version) === undefined);

/**
 * Sets the stability of a version. That selects the target of an auto-revert, so the caller must be allowed to run the
 * version that it marks as stable, or the one that becomes the target instead.
 * @throws JOB_VERSION_UNKNOWN, and what `authorize` throws
 */
export function markStable(tx: StateTransaction, key: JobKey, { version, isStable, authorize }: StableMark): void {
  const marked = jobVersions(tx, key).find((each) => each.version === version);
  if (marked === undefined) throw regionError('JOB_VERSION_UNKNOWN', key, version);
  const [newest, next] = revertibleVersions(tx, key).filter(({ stable, stop }) => stable && !stop);
  const successor = newest?.version === version ? next : undefined;
  const chosen = isStable ? marked : successor;
  if (chosen !== undefined) {
    authorize?.(chosen);
    authorizeRevertTarget(tx, chosen, { authorize });
  }
  markVersion(tx, key, version, { stable: isStable });
}
