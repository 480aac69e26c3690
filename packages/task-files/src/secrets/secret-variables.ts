import type { Variables } from '@steppe/client';
import type { Task } from '@steppe/domain';

/** Selects the variables whose definition in the task refers to a secret. */
export const secretVariables = ({ env }: Pick<Task, 'env'>, variables: Variables): Variables =>
  Object.fromEntries(
    Object.entries(env).flatMap(([name, definition]) => {
      const value = variables[name];
      return definition.includes('${secret.') && value !== undefined ? [[name, value]] : [];
    }),
  );
