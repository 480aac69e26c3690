import type { Task, TaskState } from '@steppe/domain';
import type { RunningCommand, TaskCommand } from '../drivers/task-driver.js';

/** A task on this node, and commands beside it. */
export interface HostedTask {
  /** The task as the current job has it. */
  readonly definition: Task;
  readonly state: TaskState;
  /** Whether the task has files of its own, so that its commands cannot see those of the node. */
  readonly hasOwnFiles: boolean;
  /** Rejects with CLIENT_TASK_NOT_RUNNING, CLIENT_COMMAND_UNSUPPORTED, or with the reason why it cannot be started. */
  execute(command: TaskCommand): Promise<RunningCommand>;
}
