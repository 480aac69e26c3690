import type { TaskDriver } from './task-driver.js';

/**
 * Creates a driver that overrides some members of `inner` and delegates the rest.
 * @param changes - the overrides, which may call `inner`
 */
export function wrapDriver(inner: TaskDriver, changes: Partial<TaskDriver>): TaskDriver {
  return new Proxy(inner, {
    get(_inner, key): unknown {
      if (Object.hasOwn(changes, key)) return Reflect.get(changes, key);
      const member: unknown = Reflect.get(inner, key);
      // Private fields only exist in the driver itself.
      return typeof member === 'function' ? member.bind(inner) : member;
    },
  });
}
