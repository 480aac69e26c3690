import type { Job, Task, TaskGroup } from '@steppe/domain';

type Filled<T, Key extends keyof T> = T & { readonly [Each in Key]-?: NonNullable<T[Each]> };

/** A task with all defaults. */
export type AdmittedTask = Filled<Task, 'resources' | 'restartPolicy' | 'logConfig'>;

/** A group with all defaults. Blocks whose defaults depend on the type of the job, such as `update`, stay optional. */
export interface AdmittedGroup extends Filled<TaskGroup, 'count' | 'restartPolicy' | 'ephemeralDisk'> {
  readonly tasks: readonly AdmittedTask[];
}

/** A valid job with all defaults, as servers store it. */
export interface AdmittedJob extends Filled<Job, 'update'> {
  readonly taskGroups: readonly AdmittedGroup[];
}
