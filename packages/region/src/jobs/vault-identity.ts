import type { Job, Task, TaskIdentity } from '@steppe/domain';
import { lacksVaultIdentity } from '@steppe/domain/internal';

/** Gives the servers' default identity to the tasks that need one. */
export function withVaultIdentity(job: Job, identity: TaskIdentity | undefined): Job {
  if (identity === undefined || !job.taskGroups.some(({ tasks }) => tasks.some(lacksVaultIdentity))) return job;
  const completed = (task: Task): Task =>
    lacksVaultIdentity(task) ? { ...task, identities: [...task.identities, identity] } : task;
  return { ...job, taskGroups: job.taskGroups.map((group) => ({ ...group, tasks: group.tasks.map(completed) })) };
}
