import { clientError } from '../errors.js';
import type { TaskDriver, TaskStart } from './task-driver.js';
import { wrapDriver } from './wrap-driver.js';

/** A driver that the node's lists exclude. It starts nothing, but still manages the tasks that it has started before. */
export function deniedDriver(driver: TaskDriver): TaskDriver {
  const { name } = driver;
  const problem = `driver ${JSON.stringify(name)} is disabled on this node`;
  return wrapDriver(driver, {
    start: () => Promise.reject(clientError({ code: 'DRIVER_DISABLED', driver: name }, problem)),
    ...(driver.prefetch !== undefined && { prefetch: () => Promise.resolve() }),
    recover: async (handle, start) => {
      // The engine of a denied driver may have been uninstalled, so it is not waited for after a reboot.
      const task = await driver.recover(handle, withoutWaiting(start));
      if (task !== undefined && task.hasEnded !== true)
        start.report?.(`Task recovered, but it cannot restart: ${problem}`);
      return task;
    },
    find: async (start) => driver.find?.(withoutWaiting(start)),
  });
}

const withoutWaiting = (start: TaskStart): TaskStart =>
  start.afterReboot === true ? { ...start, signal: AbortSignal.abort() } : start;
