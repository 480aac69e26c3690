import type { Task } from '@steppe/domain';
import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { viewOf } from '@steppe/values/internal';
import type { RunningTask, TaskDriver, TaskStart } from '../drivers/task-driver.js';
import type { Redaction } from './redaction.js';
import type { TaskLauncherDeps } from './task-launcher.js';
import type { TaskProcesses, TaskTrace } from './task-processes.js';
import type { TaskRecord } from './task-record.js';
import { UnrecoveredTask } from './unrecovered-task.js';

/** The fallbacks for tasks that their own driver does not recover. */
export interface RecoveryFallbacks {
  readonly drivers: ReadonlyMap<string, TaskDriver>;
  /** Default: the processes of the machine are not searched. */
  readonly findProcesses?: (trace: TaskTrace) => TaskProcesses;
  /** `driver.forget_tasks`: drivers whose tasks count as ended if nothing is known about them. */
  readonly forgottenDrivers?: ReadonlySet<string> | undefined;
}

export interface TaskRecoveryDeps extends TaskLauncherDeps, RecoveryFallbacks {
  readonly allocId: string;
  readonly redaction: Redaction;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface RecoveredTask {
  readonly task: RunningTask;
  /** Whether the record has this run. */
  readonly isRecorded: boolean;
}

interface RecoveryOptions {
  readonly afterReboot: boolean;
  readonly report: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Finds a task again after a restart of the agent. */
export class TaskRecovery {
  readonly #task: Task;
  readonly #record: TaskRecord;
  readonly #deps: TaskRecoveryDeps;
  readonly #unreadable = new Set<string>();
  /** Kept for retries, because the hooks are resumed only once. */
  #resumed: Parameters<TaskLauncherDeps['build']> | undefined;

  constructor(task: Task, record: TaskRecord, deps: TaskRecoveryDeps) {
    this.#task = task;
    this.#record = record;
    this.#deps = deps;
  }

  /** Never rejects. @returns `undefined` if neither a process nor an exit status is left */
  async recover(options: RecoveryOptions): Promise<RecoveredTask | undefined> {
    const { logger, redaction } = this.#deps;
    try {
      return await this.#askDrivers(options);
    } catch (error) {
      const reason = redaction.text(errorMessage(error));
      logger.warn('failed to recover task', { task: this.#task.name, error: reason });
      return this.#standIn(reason, options);
    }
  }

  /** Rejects if no driver can tell whether the task runs. */
  async #askDrivers(options: RecoveryOptions): Promise<RecoveredTask | undefined> {
    const { build, driver } = this.#deps;
    const { handle, before = {} } = this.#record;
    // Hooks are resumed only for a task that has been started.
    const built = await (handle === undefined ? build() : this.#resume(options.signal));
    const start = { ...built, ...options, before, onUnreadableRecord: (file: string) => this.#logUnreadable(file) };
    const recorded = handle === undefined ? undefined : await driver?.recover(handle, start);
    if (recorded !== undefined) return { task: recorded, isRecorded: true };
    // The agent may have been killed before it received or stored a handle.
    const task = await (driver === undefined ? this.#findWithOtherDrivers(start) : driver.find?.(start));
    if (task === undefined) return undefined;
    if (handle === undefined) await this.#resume(options.signal).catch(() => undefined);
    // A missing driver needs its own handle when it returns.
    return { task, isRecorded: driver === undefined && handle !== undefined };
  }

  /** The missing driver may have wrapped another one, which then has a record of the task. */
  async #findWithOtherDrivers(start: TaskStart): Promise<RunningTask> {
    const problem = `this node has no driver ${JSON.stringify(this.#task.driver)}`;
    for (const other of this.#deps.drivers.values()) {
      // An unrelated driver must neither wait for its engine nor end the search.
      const task = await other.find?.({ ...start, afterReboot: false }).catch(() => undefined);
      if (task === undefined) continue;
      start.report?.(`Task recovered, but it cannot restart or run commands: ${problem}`);
      // Process drivers share their records, so this one might run a command outside of the task's sandbox.
      return viewOf(task, new Map([['execute', undefined]]));
    }
    throw new Error(problem);
  }

  async #standIn(reason: string, options: RecoveryOptions): Promise<RecoveredTask | undefined> {
    const { allocId, clock, findProcesses, forgottenDrivers } = this.#deps;
    const { afterReboot, report } = options;
    const { handle = {} } = this.#record;
    const processes = findProcesses?.({ allocId, taskName: this.#task.name, handle });
    const state = (await processes?.check()) ?? 'unknown';
    // An empty handle belongs to a task that does not outlive its agent.
    const isPresumedEnded =
      afterReboot || Object.keys(handle).length === 0 || forgottenDrivers?.has(this.#task.driver) === true;
    if (state === 'ended' || (state === 'unknown' && isPresumedEnded)) return undefined;
    report(`Failed to recover the task, which ${state === 'running' ? 'is still' : 'may still be'} running: ${reason}`);
    const recover = async (signal: AbortSignal): Promise<RunningTask | undefined> =>
      (await this.#askDrivers({ ...options, signal }))?.task;
    return { task: new UnrecoveredTask(handle, { recover, processes, report, clock }), isRecorded: true };
  }

  async #resume(signal: AbortSignal): Promise<TaskStart> {
    const { build } = this.#deps;
    const hooks = this.#deps.hooks();
    if (!hooks.prepares) return build();
    this.#resumed ??= [await hooks.resume({ env: (await build()).env, signal }), hooks.references()];
    return build(...this.#resumed);
  }

  #logUnreadable(file: string): void {
    if (this.#unreadable.has(file)) return;
    this.#unreadable.add(file);
    this.#deps.logger.error('failed to read task record; a copy is kept', { task: this.#task.name, file });
  }
}
