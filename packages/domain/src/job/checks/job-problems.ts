import type { Job } from '../job.js';
import { integrationProblems } from './integrations.js';
import { ownProblems } from './job.js';
import { meshProblems } from './mesh.js';
import { abridged } from './problem-text.js';
import { jobContextProblems, type JobContext } from './job-context.js';

/** Requirements of a server for its jobs. */
export interface JobLimits {
  /** `server.job_max_priority`. */
  readonly maxPriority: number;
  /** `server.job_max_count`: maximum sum over the groups of a job; 0, the default, for no limit. */
  readonly maxCount?: number;
  /** Whether tasks can get Vault tokens. */
  readonly hasVault?: boolean;
  /** If absent, there is no check whether the cluster has what the job refers to. */
  readonly surroundings?: JobContext;
}

/**
 * All problems with a canonical job, in Nomad's order and wording; empty for a valid job. Several problems with one
 * part are a single text of several lines.
 */
export function jobProblems(job: Job, limits: JobLimits): readonly string[] {
  const { maxPriority, maxCount = 0, hasVault = false, surroundings } = limits;
  const count = job.taskGroups.reduce((sum, group) => sum + (group.count ?? 1), 0);
  return abridged([
    ...meshProblems(job),
    ...integrationProblems(job, { hasVault }),
    ...(surroundings === undefined ? [] : jobContextProblems(job, surroundings)),
    ...ownProblems(job),
    ...(maxCount > 0 && count > maxCount
      ? [`total count was greater than configured job_max_count: ${count} > ${maxCount}`]
      : []),
    ...(job.priority < 1 || job.priority > maxPriority ? [`job priority must be between [1, ${maxPriority}]`] : []),
    ...(job.payload === undefined || job.dispatched ? [] : ["job can't be submitted with a payload, only dispatched"]),
    ...editionProblems(job),
  ]);
}

/** Rejects features that only the enterprise edition of Nomad has. */
function editionProblems({ multiregion, taskGroups }: Job): readonly string[] {
  const tasks = taskGroups.flatMap((group) => group.tasks);
  const usesNuma = tasks.some(({ resources }) => (resources?.numa?.affinity ?? 'none') !== 'none');
  return [
    ...((multiregion?.regions.length ?? 0) > 0 ? ['Multiregion jobs are unlicensed.'] : []),
    ...(usesNuma ? ['numa scheduling requires Nomad Enterprise'] : []),
    ...(tasks.some(({ schedule }) => schedule !== undefined) ? ['task schedules requires Nomad Enterprise'] : []),
  ];
}
