import { JOB_WIRE, type Job } from '../job.js';
import type { RestartPolicy } from '../policies.js';
import type { TaskGroup } from '../task-group.js';
import { withDerivedDefaults } from './fill-job.js';
import type { JobDocument } from './job-document.js';

const FILLED = new WeakSet<Job>();

/**
 * Decodes a job with all defaults. The schemas supply theirs while they decode, so the cost follows what was given.
 * @param given - from `readGivenFields`
 * @throws FIELD_INVALID
 */
export function decodeJob(given: JobDocument): Job {
  const job = JOB_WIRE.decode(withDerivedDefaults(given), 'Job');
  if (job.name !== '' && job.namespace !== '' && job.type !== '' && job.taskGroups.every(hasRestarts)) FILLED.add(job);
  return job;
}

/** Whether this very object was decoded with all defaults, and has none of the explicit zeros that stand for one. */
export const isFilled = (job: Job): boolean => FILLED.has(job);

const hasRestarts = ({ restartPolicy, tasks }: TaskGroup): boolean =>
  isComplete(restartPolicy) && tasks.every((task) => isComplete(task.restartPolicy));

const isComplete = (policy: RestartPolicy | undefined): boolean => policy?.mode !== '' && policy?.intervalMs !== 0;
