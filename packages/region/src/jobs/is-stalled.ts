import type { Job } from '@steppe/domain';
import { holdsSlot, isReplaceable } from '@steppe/scheduler/internal';
import type { StateReader } from '@steppe/state';
import { latestDeployment } from '../deployments/deployment-rows.js';
import { allocationsOfJob } from '../scheduling/job-rows.js';

/**
 * Whether only a new version gets a job going again: its deployment has failed, or a service has run out of reschedule
 * attempts. Submitting such a job is a request to retry, even if it is unchanged.
 */
export function isStalled(reader: StateReader, job: Job): boolean {
  const deployment = latestDeployment(reader, job);
  if (deployment?.status === 'failed' && deployment.jobVersion === job.version) return true;
  if (job.type !== 'service') return false;
  const policies = new Map(job.taskGroups.map(({ name, reschedulePolicy }) => [name, reschedulePolicy]));
  return [...allocationsOfJob(reader, job)].some(
    (each) => holdsSlot(each, job) && !isReplaceable({ ...each, nextAllocation: '' }, policies.get(each.taskGroup)),
  );
}
