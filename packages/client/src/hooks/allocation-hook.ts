import type {
  Allocation,
  AllocReport,
  CheckResult,
  Job,
  NodeRegistration,
  Task,
  TaskGroup,
  TaskState,
} from '@steppe/domain';
import type { Contribution } from '@steppe/runtime';
import type { TaskFolders } from '../alloc-fs/alloc-dirs.js';
import type { UntimedEvent } from '../task-events.js';
import type { RunningCommand, RunningTask, TaskCommand } from '../drivers/task-driver.js';
import type { GroupNetwork, TaskMount } from '../drivers/alloc-context.js';

/** Environment variables by name. */
export type Variables = Readonly<Record<string, string>>;

/**
 * Contribution point: lifecycle hooks of allocations and their tasks, for example to write the files that a task needs
 * before it starts. The key is `name`, which appears in failure events. Hooks run in the order of {@link HOOK_ORDER}; a
 * hook without `order` comes last.
 */
export interface AllocationHook extends Contribution {
  readonly name: string;
  /**
   * Whether it calls {@link TaskHookContext.token} only for tasks with templates or secrets, if at all; default false.
   * If all hooks of a node say so, servers sign no tokens that nothing would read.
   */
  readonly onlyDeclaredTokens?: boolean;
  /**
   * Whether a value for {@link AllocHookContext.remember} may say that files are complete; default true. With false, it is
   * stored without a flush of the allocation's directory, which is faster.
   */
  readonly remembersFiles?: boolean;
  /**
   * Called for each allocation, also for those from before the agent restarted.
   * @returns `undefined` if there is nothing to do for this allocation; it is then asked again when the job changes in
   * place
   */
  attach(allocation: AllocHookContext): AttachedHook | undefined;
}

/** The order of the built-in hooks. Those for validation, tokens, directories and the network always come first. */
export const HOOK_ORDER = {
  runTimeLimit: -70,
  health: -60,
  services: -50,
  dispatchPayload: -40,
  artifacts: -30,
  taskApi: -20,
  templates: -10,
} as const;

/** A hook of one allocation. All methods are optional, and are called in this order, one at a time. */
export interface AttachedHook {
  /**
   * Creates what tasks cannot run without, once per agent process. A failure is handled as for `prepare`. The signal
   * aborts when the allocation has to stop; `prepare` is then skipped, but poststop tasks may still run.
   */
  setUp?(options: Pick<TaskStartContext, 'signal'>): Promise<void>;
  /**
   * Called before the first task starts, again before all tasks of the allocation restart, and also when the agent has
   * restarted, while tasks may be running. A failure fails the allocation, unless tasks are running. The agent always
   * passes a signal, which aborts as for `setUp`.
   */
  prepare?(options?: Pick<TaskStartContext, 'signal'>): Promise<void>;
  /** A newer version of the job or of the allocation applies, or the group has another address. Tasks keep running. */
  updated?(): void;
  /** All tasks will be stopped. Their group's shutdown delay waits until this has settled. */
  stopping?(): Promise<void>;
  /** The shutdown delay is over, and the tasks will be killed now. */
  killing?(): void;
  /** All tasks are dead. */
  ended?(): Promise<void>;
  /**
   * Removes what `setUp` has created, after every `ended` and in reverse order. `setUp` may have run before the agent
   * restarted.
   */
  tearDown?(): Promise<void>;
  /** The agent is stopping and leaves the tasks running: cancel all background work. */
  release?(): void;
  /** Part of what the node reports about the allocation. Call {@link AllocHookContext.changed} when it changes. */
  report?(): Partial<AllocReport>;
  /** The latest results of the health checks that the hook runs. */
  checks?(): readonly CheckResult[];
  /** The current state of the allocation's service checks, whoever runs them. Rolling restarts wait for `passing`. */
  servicesHealth?(): ServicesHealth;
  /** @returns `undefined` if there is nothing to do for this task; it is then asked again when the job changes in place */
  forTask?(task: TaskHookContext): TaskHook | undefined;
}

/** `unknown`: no check fails, but some have no result yet. */
export type ServicesHealth = 'passing' | 'unknown' | 'failing';

/** A hook of one task. All methods are optional. The asynchronous ones are called one at a time. */
export interface TaskHook {
  /** Like `prepare`, but before the environment is built: for checks, and for what the environment describes. */
  setUp?(options: Pick<TaskStartContext, 'signal'>): Promise<void>;
  /**
   * Values for `${…}` in the task's `env` and driver settings, as of the latest `setUp` or `resume`. They are not variables of the
   * task.
   */
  references?(): Variables;
  /**
   * Paths of the node that the task mounts, as of the latest `prepare`. Their targets are interpolated. Only drivers with
   * filesystem isolation mount them.
   */
  mounts?(): readonly TaskMount[];
  /**
   * The secrets that the hook has given to the task. They are redacted from the events of the allocation, and from log
   * lines about its failures. Called for each of those, at any time, also after `release`. If it throws, the whole text
   * is withheld.
   */
  secretValues?(): Iterable<string>;
  /**
   * Called before each start. Rejects with {@link hookFailure}, or with any error to end the task without another
   * attempt. Must settle soon after `start.signal` is aborted.
   * @returns variables for the task, which replace those of the job
   */
  prepare?(start: TaskStartContext): Promise<Variables | undefined>;
  /**
   * Called instead of `prepare` for a task that was started before the agent restarted, or without this hook. Must be
   * quick.
   */
  resume?(start: TaskStartContext): Promise<Variables | undefined>;
  /** The task is running. A failure becomes a task event, and the task keeps running. */
  started?(): Promise<void>;
  /** As {@link AttachedHook.updated}, whether the task runs or not. */
  updated?(): void;
  /** The task has exited, or is about to be stopped. The stop waits until this has settled. */
  stopping?(): Promise<void>;
  /**
   * The task is dead or lost, or the agent is stopping: cancel all background work. If another call is in progress, it is
   * repeated when that has settled. `prepare` may follow.
   */
  release?(): void;
}

export interface TaskStartContext {
  /** The environment of the task, with the variables of the hooks before this one. */
  readonly env: Variables;
  /** Aborted when the task is killed, or when the agent stops. */
  readonly signal: AbortSignal;
}

/** An allocation with its job, as the servers know them now. */
export interface CurrentAllocation {
  readonly allocation: Allocation;
  readonly job: Job;
  readonly group: TaskGroup;
  readonly node: NodeRegistration;
}

/** A hook's access to its allocation. */
export interface AllocHookContext {
  readonly id: string;
  /** Whether the agent has restarted since the allocation began. */
  readonly isRestored: boolean;
  current(): CurrentAllocation;
  /** The network of the group; `undefined` if it uses the node's. */
  network(): GroupNetwork | undefined;
  /** The tasks of the group, in the order of the job. */
  tasks(): readonly TaskHookContext[];
  /** Replaces `${…}` with values of the node and of the allocation. Unknown references stay unchanged. */
  interpolate(text: string): string;
  /** Node attributes and metadata by their names in job files: `attr.…`, `meta.…` and `node.…`. */
  references(): Variables;
  /** Restarts the allocation because it is not healthy; the restart policies of its tasks decide about the next start. */
  restartUnhealthy(cause: UntimedEvent): void;
  /** Kills all tasks, without shutdown delays. Tasks that would run afterwards (`poststop`) do not run. */
  end(cause: UntimedEvent): void;
  /** Call this when {@link AttachedHook.report} returns something new. */
  changed(): void;
  /**
   * Like `changed`, for services: resolves once the servers have received `AllocReport.services`, or after `timeoutMs`.
   */
  reported(timeoutMs: number): Promise<void>;
  /** What the hook has stored; `undefined` at first. Survives a restart of the agent. */
  recall(): unknown;
  /**
   * Stores a plain JSON value, replacing the previous one. Resolves when it is on disk. The files in the allocation's
   * directory are flushed first, so no power cut leaves the value without them. A reboot still empties `secrets`.
   */
  remember(value: unknown): Promise<void>;
}

export interface RollingRestartOptions {
  /** Whether the services of the group stay registered during the restart; default false. */
  readonly keepsServices?: boolean;
  /** How long the restart may wait for its turn, because a token of the task expires then; default: no limit. */
  readonly maxWaitMs?: number;
}

/** A hook's access to a task. */
export interface TaskHookContext {
  readonly name: string;
  /** The task in the current version of the job. */
  task(): Task;
  state(): TaskState;
  /** Directories on the node. */
  folders(): TaskFolders;
  /** Paths of the same directories as the task sees them. */
  folderNames(): Pick<TaskFolders, 'shared' | 'local' | 'secrets'>;
  /** The environment that the task was started with, or last prepared with. */
  environment(): Variables;
  /** Replaces `${…}` as in the settings of the task. Unknown references stay unchanged. */
  interpolate(text: string): string;
  /** The latest token of the default identity, which the task uses for the API; `undefined` if there is none. */
  token(): string | undefined;
  /** The latest token of any identity of the task; `undefined` if there is none, as after a restart of the agent. */
  tokenOf(identity: string): string | undefined;
  /**
   * Asks the servers for a new token, which only the caller gets. Rejects if they are unreachable or refuse.
   * @returns `undefined` if the task has no such identity
   */
  requestToken(identity: string): Promise<string | undefined>;
  /** `undefined` while the task does not run. */
  running(): RunningTask | undefined;
  /** Executes a command in the task. Rejects with CLIENT_TASK_NOT_RUNNING or CLIENT_COMMAND_UNSUPPORTED. */
  execute(command: TaskCommand): Promise<RunningCommand>;
  /** Records an event. */
  note(event: UntimedEvent): void;
  /** Restarts the task as if a user had asked for it. Rejects with CLIENT_TASK_NOT_RUNNING. */
  restart(cause: UntimedEvent): Promise<void>;
  /**
   * Restarts the task when it is the turn of its allocation within the group, or at once if the group takes no turns.
   * Rejects with CLIENT_TASK_NOT_RUNNING.
   * @returns `queued` as soon as a restart that waits is stored, and `restarted` when the task has been stopped
   */
  rollingRestart(cause: UntimedEvent, options?: RollingRestartOptions): Promise<'queued' | 'restarted'>;
  /**
   * Restarts an unhealthy task once its allocation has a restart slot, if the restart is still due then. No restart
   * policy applies.
   * @param isDue - its argument is false if the restart would go ahead without a slot from the servers
   * @returns whether the restart has begun @internal
   */
  restartInTurn(cause: UntimedEvent, isDue: (isGranted: boolean) => boolean): Promise<boolean>;
  /** Stops the task because it is not healthy; its restart policy decides about the next start. */
  restartUnhealthy(cause: UntimedEvent): void;
  /** Rejects with CLIENT_TASK_NOT_RUNNING or DRIVER_SIGNAL_INVALID. @param reason - shown in the event */
  signal(signal: string, reason: string): Promise<void>;
  /** Kills the task and marks it as failed, without another attempt. */
  fail(cause: UntimedEvent): void;
}
