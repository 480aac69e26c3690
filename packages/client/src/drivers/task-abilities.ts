import type { Task } from '@steppe/domain';
import { PLAIN_DRIVER, type DriverAbilities } from './alloc-context.js';
import type { TaskDriver } from './task-driver.js';

/** Returns a driver's abilities for one of its tasks. */
export const taskAbilities = (driver: TaskDriver | undefined, { config }: Pick<Task, 'config'>): DriverAbilities =>
  driver?.abilitiesFor?.(config) ?? driver?.abilities ?? PLAIN_DRIVER;
