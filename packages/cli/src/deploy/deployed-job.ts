import { UnexpectedResponse, type Job, type Task } from '@steppe/api';

/** The key of `meta` that lets `steppe deploy` replace a job. */
export const OWNER_KEY = 'steppe_deploy';
/** The key of `meta` with the value of `-entry`. */
export const ENTRY_KEY = 'steppe_deploy_entry';

export const isFromDeploy = (job: Job): boolean => job.Meta?.[OWNER_KEY] === 'true';

export const taskOf = (job: Job | undefined): Task | undefined => job?.TaskGroups?.[0]?.Tasks?.[0];

export const unlessMissing = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
    throw error;
  });

/** The key of the item for each environment variable that a task takes from its variable. */
export const storedKeysOf = (task: Task | undefined): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(task?.Env ?? {}).flatMap(([name, value]) => {
      const key = /^\$\{secret\.env\.([\w.-]+-\d{13})\}$/.exec(value)?.[1];
      return key === undefined ? [] : [[name, key]];
    }),
  );
