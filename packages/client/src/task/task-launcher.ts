import { abortable, requireMounts } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { TASK_EVENTS } from '../task-events.js';
import { checkConfig } from '../drivers/check-config.js';
import type { RunningTask, TaskDriver, TaskStart } from '../drivers/task-driver.js';
import type { Variables } from '../hooks/allocation-hook.js';
import { hookFailure, isHookFailure } from '../hooks/hook-failure.js';
import type { TaskHooks } from '../hooks/task-hooks.js';
import type { TaskInput } from './task-phase.js';

export interface TaskLauncherDeps {
  /** `undefined` if this node does not have the driver. */
  readonly driver: TaskDriver | undefined;
  readonly hooks: () => TaskHooks;
  readonly ingressPorts?: {
    start(task: TaskStart, start: (task: TaskStart) => Promise<RunningTask>): Promise<RunningTask>;
  };
  /** Builds the start parameters from the current allocation. @param added - variables of the hooks */
  readonly build: (added?: Variables, references?: Variables, isFinal?: boolean) => Promise<TaskStart>;
}

/** Driver errors that a retry cannot fix. */
const UNRECOVERABLE = ['DRIVER_CONFIG_INVALID', 'DRIVER_DISABLED', 'DRIVER_START_REFUSED'] as const;

/** Starts the process of a task, through its hooks and its driver. */
export class TaskLauncher {
  readonly #driverName: string;
  readonly #deps: TaskLauncherDeps;

  constructor({ driver }: { readonly driver: string }, deps: TaskLauncherDeps) {
    this.#driverName = driver;
    this.#deps = deps;
  }

  /** Rejects with CLIENT_HOOK_FAILED, or with any error to end the task. */
  async prepare(signal: AbortSignal): Promise<TaskStart> {
    const { build } = this.#deps;
    const hooks = this.#deps.hooks();
    await hooks.setUp({ signal });
    const references = hooks.references();
    const start = await build({}, references, !hooks.prepares);
    // Built again, also because downloads may have taken long enough for the tokens to be renewed.
    return hooks.prepares ? build(await hooks.prepare({ env: start.env, signal }), references, true) : start;
  }

  /** Rejects with CLIENT_HOOK_FAILED, or with the reason of `start.signal`. */
  async start(start: TaskStart): Promise<RunningTask> {
    const { driver, ingressPorts } = this.#deps;
    if (driver === undefined) {
      const reason = `failed to initialize task: this node has no driver ${JSON.stringify(this.#driverName)}`;
      throw hookFailure(TASK_EVENTS.driverFailure(reason), 'stop');
    }
    try {
      if (driver.configSchema !== undefined) await checkConfig(driver, start.config);
      await abortable(requireMounts(...(start.surroundings?.mounts ?? []).map(({ source }) => source)), start.signal);
      return await (ingressPorts?.start(start, (task) => driver.start(task)) ?? driver.start(start));
    } catch (error) {
      if (start.signal?.aborted === true && error === start.signal.reason) throw error;
      const event = TASK_EVENTS[isSteppeError(error, 'DRIVER_CONFIG_INVALID') ? 'validationFailure' : 'driverFailure'];
      const isFinal = UNRECOVERABLE.some((code) => isSteppeError(error, code));
      throw hookFailure(event(errorMessage(error)), isFinal ? 'stop' : 'retry', error);
    }
  }
}

/** The input for an error of {@link TaskLauncher.prepare} or {@link TaskLauncher.start}. */
export function notStarted(error: unknown): TaskInput {
  const { event, effect } = isHookFailure(error)
    ? error.detail
    : { event: TASK_EVENTS.setupFailure(errorMessage(error)), effect: 'fail' as const };
  return { kind: 'notStarted', event, effect };
}
