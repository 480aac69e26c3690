import type { Task } from '@steppe/domain';
import { identitiesOf } from '@steppe/domain';

/** Whether a task gets a token, or its node needs one to log in to Vault or to read templates and secrets for it. */
export const usesTokens = (task: Task): boolean =>
  task.vault !== undefined ||
  task.templates.length > 0 ||
  task.secrets.length > 0 ||
  identitiesOf(task).some(({ env, file }) => env || file);
