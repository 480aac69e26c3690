import type { TaskIdentity } from './identity.js';
import type { Job } from './job.js';
import type { Task } from './task.js';

/** The identity with which a task logs in to Vault. */
export const DEFAULT_VAULT_IDENTITY = 'vault_default';

/** Whether a task uses the default Vault cluster, and has no identity to log in with. */
export const lacksVaultIdentity = ({ vault, identities }: Task): boolean =>
  vault !== undefined &&
  (vault.cluster || 'default') === 'default' &&
  !identities.some(({ name }) => name === DEFAULT_VAULT_IDENTITY);

/** Gives the servers' default identity to the tasks that need one. */
export function withVaultIdentity(job: Job, identity: TaskIdentity | undefined): Job {
  if (identity === undefined || !job.taskGroups.some(({ tasks }) => tasks.some(lacksVaultIdentity))) return job;
  const completed = (task: Task): Task =>
    lacksVaultIdentity(task) ? { ...task, identities: [...task.identities, identity] } : task;
  return { ...job, taskGroups: job.taskGroups.map((group) => ({ ...group, tasks: group.tasks.map(completed) })) };
}
