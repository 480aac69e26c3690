import type { Job, TaskGroup } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { activeDeployments } from '../scheduling/job-activity.js';

/** Why a group cannot be scaled to `count` now; `undefined` if it can. */
export function scaleProblem(reader: StateReader, job: Job, { scaling }: TaskGroup, count: number): string | undefined {
  if (job.type === 'system' && count > 1) return 'jobs of type "system" can only be scaled between 0 and 1';
  // The limits also apply to a policy that is not enabled.
  const { min = 0, max = Infinity } = scaling ?? {};
  if (count < min) return `group count was less than scaling policy minimum: ${count} < ${min}`;
  if (count > max) return `group count was greater than scaling policy maximum: ${count} > ${max}`;
  const [active] = activeDeployments(reader, job);
  return active && 'job scaling blocked due to active deployment';
}
