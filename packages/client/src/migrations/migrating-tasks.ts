import type { Clock } from '@steppe/runtime';
import { isSameProcess } from '@steppe/runtime/internal';
import {
  stateFileOf,
  SupervisedTask,
  SupervisedTasks,
  type Handle,
  type SupervisedTasksDeps,
  type TaskCommand,
  type TaskLocation,
} from '../drivers/supervisor/supervised-task.js';
import type { RunningTask, TaskStart } from '../drivers/task-driver.js';
import { migrateRunRecord, readTaskDirExit } from './migrate-run-record.js';
import { awaitOwnSupervisor, findOwnSupervisors, hasOwnSupervisor, type OwnSupervisorRun } from './own-supervisor.js';

/**
 * Supervised tasks, including those that 0.1.0 has started. It migrates a task's record before anything reads it. A task with a
 * supervisor of its own cannot be handed to the node's, so it is followed until it ends.
 */
export class MigratingTasks extends SupervisedTasks {
  readonly #clock: Clock;
  #ownSupervisors: ReadonlyMap<string, OwnSupervisorRun> | undefined;

  constructor(deps: SupervisedTasksDeps) {
    super(deps);
    this.#clock = deps.clock;
  }

  override async start(task: TaskStart, command: TaskCommand): Promise<RunningTask> {
    const running = this.#findWithOwnSupervisor(task);
    if (running !== undefined) return running;
    migrateRunRecord(task, stateFileOf(task));
    return super.start(task, command);
  }

  override recover(handle: Readonly<Record<string, unknown>>, task: TaskStart): RunningTask | undefined {
    const stateFile = stateFileOf(task);
    migrateRunRecord(task, stateFile);
    if (!hasOwnSupervisor(handle)) return super.recover(handle, task);
    const isRunning = isSameProcess(handle.supervisor) || isSameProcess(handle);
    const isKnown = isRunning || (stateFile.read() === undefined && readTaskDirExit(task.taskFolder) !== undefined);
    return isKnown ? this.#follow(handle, task) : undefined;
  }

  override find(task: TaskLocation, handle?: Handle): RunningTask | undefined {
    const stateFile = stateFileOf(task);
    migrateRunRecord(task, stateFile);
    if (handle !== undefined || stateFile.read() !== undefined) return super.find(task, handle);
    return this.#findWithOwnSupervisor(task);
  }

  #findWithOwnSupervisor(task: TaskLocation): RunningTask | undefined {
    // One scan is enough, because nothing starts such tasks any more.
    this.#ownSupervisors ??= findOwnSupervisors();
    const found = this.#ownSupervisors.get(task.taskFolder);
    return found !== undefined && isSameProcess(found) ? this.#follow(found, task) : undefined;
  }

  #follow(run: OwnSupervisorRun, task: TaskLocation): RunningTask {
    const clock = this.#clock;
    return new SupervisedTask(run, { clock, exit: awaitOwnSupervisor(run, task, { clock }) });
  }
}
