import type { ProcessId } from '@steppe/runtime';
import type { CgroupPlan } from '../../cgroups/cgroup-plan.js';
import type { ProcessUser } from '../process-user.js';
import type { TaskExit } from '../task-driver.js';

/** Log settings of a task. */
interface SupervisedLogs {
  readonly folder: string;
  readonly task: string;
  readonly maxFiles: number;
  readonly maxBytes: number;
  /** Whether output is discarded. */
  readonly disabled: boolean;
}

/** Its paths are those that the isolated command sees. */
interface IsolatedCommand {
  /** Privileged programs and their arguments, to put in front of the command. They get nothing of its environment. */
  readonly launcher: readonly string[];
  readonly command: string;
  readonly args: readonly string[];
  /** Whether the command runs in `folder`; by default, the launcher chooses its working directory. */
  readonly entersFolder?: boolean;
}

/**
 * A command for the supervisor to run. It is sent over a socket, so that commands, arguments and environments are never
 * written to disk.
 */
export interface SupervisedCommand {
  /** Id of this run; a repeated request does not start it again. */
  readonly run: string;
  /**
   * Id of the previous run, whose end is known; empty if there was none. If a newer run exists, the supervisor returns
   * it instead of starting another. Default: always starts.
   */
  readonly after?: string | undefined;
  /** The title of the shim in process lists. */
  readonly title?: string;
  readonly command: string;
  readonly args: readonly string[];
  /** A command with a launcher that isolates it. `command` is then empty. */
  readonly isolated?: IsolatedCommand | undefined;
  /** Working directory. */
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  /** Directory of the run's {@link RunStateFile}. */
  readonly notes: string;
  readonly logs: SupervisedLogs;
  /** User to run the command as; default: the agent's user. */
  readonly user?: ProcessUser | undefined;
  /** Owner of the command's output, if the command switches to that user itself. */
  readonly owner?: ProcessUser | undefined;
  /** See proc(5); default: the agent's value. */
  readonly oomScoreAdj?: number | undefined;
  /** Limits of the command's resources; default: none. */
  readonly cgroup?: CgroupPlan | undefined;
  /** Maximum time between the command's writes to file descriptor 3, milliseconds; 0 disables the check. */
  readonly heartbeatMs: number;
}

/** Record of a run, so that any agent and supervisor can find the task again. */
export interface RunRecord extends ProcessId {
  readonly run: string;
  /** Supervisor that reads the task's output. */
  readonly supervisor: ProcessId;
  readonly logs: SupervisedLogs;
  readonly user?: ProcessUser | undefined;
  readonly cgroup?: CgroupPlan | undefined;
  readonly heartbeatMs: number;
  /** Whether `migrateRunRecord` has written this record. */
  readonly isImported?: boolean;
}

/** Request from an agent to its supervisor, one JSON value per line. */
export type SupervisorRequest =
  | { readonly id: number; readonly kind: 'start'; readonly command: SupervisedCommand }
  /** Answered when the run has ended. */
  | { readonly id: number; readonly kind: 'exit'; readonly notes: string; readonly run: string };

export type SupervisorResponse =
  | { readonly kind: 'started'; readonly record: RunRecord }
  | { readonly kind: 'ended'; readonly exit: TaskExit }
  | { readonly kind: 'failed'; readonly message: string };

export type SupervisorReply = SupervisorResponse & { readonly id: number };
