import { MigratingTasks } from '../migrations/migrating-tasks.js';
import type { ExecContext } from './commands/exec-context.js';
import { execInTask } from './commands/exec-in-task.js';
import type { SupervisedTasks, SupervisedTasksDeps } from './supervisor/supervised-task.js';
import type { RunningTask, TaskCommand, TaskDriver, TaskStart } from './task-driver.js';

/**
 * A driver that runs tasks as processes under the node's supervisor. It can recover them, and exec commands in them.
 */
export abstract class ProcessDriver implements Pick<TaskDriver, 'recover' | 'find' | 'clear'> {
  protected readonly tasks: SupervisedTasks;

  protected constructor(deps: SupervisedTasksDeps) {
    this.tasks = new MigratingTasks(deps);
  }

  async recover(handle: Readonly<Record<string, unknown>>, task: TaskStart): Promise<RunningTask | undefined> {
    return this.withCommands(this.tasks.recover(handle, task), task);
  }

  async find(task: TaskStart): Promise<RunningTask | undefined> {
    return this.withCommands(this.tasks.find(task), task);
  }

  async clear(taskDir: string): Promise<void> {
    await this.tasks.clear(taskDir);
  }

  /** How to exec a command in a task. @param pid - of the task's shim */
  protected abstract commandPlace(task: TaskStart, pid: number, command: TaskCommand): Promise<ExecContext>;

  /** Adds exec support to a task. */
  protected withCommands<T extends RunningTask | undefined>(running: T, task: TaskStart): T {
    if (running === undefined) return running;
    const pid = Number(running.handle['pid']);
    const execute: RunningTask['execute'] = async (command) =>
      execInTask(task, command, await this.commandPlace({ ...task, env: command.env ?? task.env }, pid, command));
    return Object.assign(running, { execute });
  }
}
