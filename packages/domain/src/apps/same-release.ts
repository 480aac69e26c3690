// When two versions of the service of an app are the same.
import { canonicalJob } from '../job/canonical-job.js';
import { sameSpecification, type Job } from '../job/job.js';
import type { TaskGroup } from '../job/task-group.js';
import { APP_META } from './app-marks.js';

function sameWith(change: (group: TaskGroup) => TaskGroup): (a: Job | undefined, b: Job) => boolean {
  // The time of a restart replaces the instances, but makes no release.
  const changed = (job: Job): Job => ({
    ...job,
    meta: { ...job.meta, [APP_META.restarted]: '' },
    taskGroups: job.taskGroups.map(change),
  });
  return (a, b) => a !== undefined && sameSpecification(changed(canonicalJob(a, a)), changed(canonicalJob(b, b)));
}

export const isSameJob = sameWith((group) => group);

export const isSameRelease = sameWith((group) => ({ ...group, count: 0 }));

export const isSameCode = sameWith((group) => ({
  ...group,
  count: 0,
  tasks: group.tasks.map((task) => ({ ...task, env: {}, secrets: [] })),
}));
