import type { Task } from '@steppe/domain';
import { PLAIN_DRIVER, type DriverAbilities } from './alloc-context.js';
import type { RunningTask, TaskDriver } from './task-driver.js';

/** Returns a driver's abilities for one of its tasks. @param handle - the handle of the task's current run */
export const taskAbilities = (
  driver: TaskDriver | undefined,
  { config }: Pick<Task, 'config'>,
  handle?: RunningTask['handle'],
): DriverAbilities => driver?.abilitiesFor?.(config, handle) ?? driver?.abilities ?? PLAIN_DRIVER;
