import type { Task, TaskState } from '@steppe/domain';
import type { RunningCommand, RunningTask, TaskCommand } from '../drivers/task-driver.js';

/** A task on this node, in which commands can be executed. */
export interface HostedTask {
  /** The task in the current version of the job. */
  readonly definition: Task;
  readonly state: TaskState;
  /** Whether the task has filesystem isolation, so that its commands cannot see the node's files. */
  readonly hasOwnFiles: boolean;
  /** Rejects with CLIENT_TASK_NOT_RUNNING, CLIENT_COMMAND_UNSUPPORTED, or with the reason why it cannot be started. */
  execute(command: TaskCommand): Promise<RunningCommand>;
  /** Missing unless the task runs, and its driver takes profiles. */
  readonly profile?: RunningTask['profile'];
}
