import { taskAbilities } from '../drivers/task-abilities.js';
import type { DeniedUsers } from './denied-users.js';
import { TASK_EVENTS } from '../task-events.js';
import { discardLoadedDump } from '../volumes/loaded-dumps.js';
import { taskMounts, volumeProblem } from '../volumes/volume-mounts.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import type { AttachedHook, AllocHookContext } from './allocation-hook.js';
import { hookFailure } from './hook-failure.js';

export interface ValidationHookDeps {
  readonly drivers: ReadonlyMap<string, TaskDriver>;
  /** Users that tasks must not run as; default: none. */
  readonly deniedUsers?: DeniedUsers;
  /** Says why no task may start on the directory of a host volume; default: tasks always may. */
  readonly findVolumeProblem?: (path: string) => Promise<string | undefined>;
}

/** Refuses to start a task whose user or volumes this node does not allow. */
export const validationHook = (allocation: AllocHookContext, deps: ValidationHookDeps): AttachedHook => ({
  forTask: (context) => ({
    setUp: async () => {
      const task = context.task();
      if ((await deps.deniedUsers?.includes(task, taskAbilities(deps.drivers.get(task.driver), task))) === true) {
        const reason = `running as user ${JSON.stringify(task.user)} is disallowed`;
        throw hookFailure(TASK_EVENTS.hookFailed('validate', reason), 'stop');
      }
      const input = { ...allocation.current(), task };
      const problem = volumeProblem(input, deps.drivers.get(task.driver));
      if (problem !== undefined) throw hookFailure(TASK_EVENTS.hookFailed('volumes', problem), 'stop');
      // The node may not have noticed a missing volume yet, and a container engine would create an empty directory.
      for (const { source } of taskMounts(input)) {
        const reason = await deps.findVolumeProblem?.(source);
        if (reason !== undefined) throw hookFailure(TASK_EVENTS.hookFailed('volumes', reason), 'stop');
      }
      await discardLoadedDump(input);
    },
  }),
});
