import type { DriverInfo, TaskLogConfig, TaskResources } from '@steppe/domain';
import type { Contribution } from '@steppe/runtime';
import type { ConfigSchema } from '@steppe/values/internal';
import type { Readable, Writable } from 'node:stream';
import type { GroupNetworks } from './group-networks.js';
import type { DriverAbilities, DriverNetwork, AllocContext } from './alloc-context.js';

/** Start parameters of a task. All values are interpolated, and all directories exist. */
export interface TaskStart {
  readonly allocId: string;
  readonly taskName: string;
  /** Driver settings from the job. */
  readonly config: Readonly<Record<string, unknown>>;
  /** The complete environment of the task. */
  readonly env: Readonly<Record<string, string>>;
  readonly user: string;
  readonly resources: TaskResources;
  /** The task's own directory and default working directory. */
  readonly taskFolder: string;
  /** Where stdout and stderr go: `<task>.stdout.<n>` and `<task>.stderr.<n>`. */
  readonly logFolder: string;
  readonly logs: TaskLogConfig;
  /** Always present when the agent starts a task. */
  readonly surroundings?: AllocContext;
  /** Shows the progress of a long start, such as a download, as an event of the task. */
  readonly report?: (progress: string) => void;
  /**
   * Aborts when the task should no longer start, or when the agent stops. A driver that waits for something, such as a
   * download, then rejects with the reason of the signal.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Handle of the previous run, which is known to have ended; empty if there was none. If a driver finds a newer run of
   * the task, the agent was killed after starting it, and the driver returns that run instead of starting another. If
   * this is missing, the task is always started.
   */
  readonly before?: Readonly<Record<string, unknown>> | undefined;
  /**
   * Set while a task is recovered after a reboot. The driver should then find out for certain whether it still runs,
   * and wait for that until `signal` aborts.
   */
  readonly afterReboot?: boolean | undefined;
  /** Called while a task is recovered, if the driver cannot read one of its records. The driver keeps a copy. */
  readonly onUnreadableRecord?: ((file: string) => void) | undefined;
  /**
   * Only the tasks of the ingress have this function. A driver calls it just before it creates the process, and runs
   * the process with the returned group ID, if there is one. @internal
   */
  readonly takeGroupId?: () => Promise<number | undefined>;
}

/** A task that will start on this node. Its hooks have not run, and its directories do not exist yet. */
export interface TaskPrefetch extends Pick<TaskStart, 'allocId' | 'taskName'> {
  /** The namespace of its job. */
  readonly namespace?: string;
  /** Interpolated driver settings, without the `unresolved` ones. */
  readonly config: Readonly<Record<string, unknown>>;
  /** Names of the settings that depend on hooks, for example on a secret or on the variables of a template. */
  readonly unresolved: readonly string[];
  /** Shows the progress of a download as an event of the task. */
  readonly report: (progress: string) => void;
  /**
   * Aborts when the task has started or never will, or when the agent stops. Until then, the driver keeps what it has
   * fetched.
   */
  readonly signal: AbortSignal;
}

/** How a task ended. */
export interface TaskExit {
  readonly exitCode: number;
  /** Number of the signal that ended the task, or 0. */
  readonly signal: number;
  readonly oomKilled: boolean;
  /** Why the task was killed; empty if it exited by itself. */
  readonly reason: string;
  /** The task could not be stopped, which `reason` must say. It fails without a restart. Default: false. */
  readonly mayStillRun?: boolean;
}

/** Current resource usage of a task. */
export interface TaskUsage {
  /** Resident memory, bytes. */
  readonly memoryBytes: number;
  /** CPU time since the start, milliseconds. */
  readonly userMs: number;
  readonly systemMs: number;
  readonly pids: readonly number[];
  /** Only for containers. */
  readonly container?: ContainerReadings | undefined;
  /** Only for Node.js processes, and only on request. */
  readonly runtime?: RuntimeReadings | undefined;
}

export interface TaskUsageOptions {
  /** Also asks the task itself for its {@link RuntimeReadings}, which takes longer. Default: false. */
  readonly withRuntime?: boolean;
}

/** Measurements that a Node.js process reports about its main thread. The delays cover about the last minute. */
export interface RuntimeReadings {
  readonly eventLoopDelayP50Ms: number;
  readonly eventLoopDelayP99Ms: number;
  readonly eventLoopDelayMaxMs: number;
  readonly heapUsedBytes: number;
  readonly heapLimitBytes: number;
}

/** A capture of a running task. */
export interface TaskProfileRequest {
  readonly kind: 'cpu' | 'heap';
  readonly durationMs: number;
  /** Microseconds between CPU samples, or the fewest bytes between heap samples. */
  readonly interval: number;
  /** Ends the capture, and destroys its stream. */
  readonly signal: AbortSignal;
}

/** Measurements that only container engines offer; `undefined` for missing values. */
export interface ContainerReadings {
  /** All memory that counts towards the limit, bytes. */
  readonly usageBytes: number;
  readonly maxUsageBytes: number | undefined;
  readonly rssBytes: number | undefined;
  readonly cacheBytes: number | undefined;
  readonly swapBytes: number | undefined;
  readonly mappedFileBytes: number | undefined;
  /** How often the container was CPU-throttled, and for how long in nanoseconds. */
  readonly throttledPeriods: number;
  readonly throttledTimeNs: number;
}

/** A command to exec in a task. */
export interface TaskCommand {
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** Allocates a pseudo-terminal. All output then goes to `stdout`. */
  readonly hasTerminal: boolean;
  /**
   * Replaces the `env` with which the task was recovered, if that lacks its identity tokens: the servers send them only
   * afterwards. Drivers that take the environment from the running task can ignore it.
   */
  readonly env?: Readonly<Record<string, string>>;
}

/** A command that has been exec'd in a task. */
export interface RunningCommand {
  /** Ending it sends EOF to the command. */
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves when the command has ended and its output is complete. */
  readonly exitCode: Promise<number>;
  /** Sets the size of the terminal, in characters. */
  resize(size: { readonly width: number; readonly height: number }): Promise<void>;
  /** Kills the command. */
  kill(): Promise<void>;
}

/** A running task. */
export interface RunningTask {
  /** Lets the driver recover the task after a restart of the agent; plain JSON. */
  readonly handle: Readonly<Record<string, unknown>>;
  /** Notes for the user about the start, shown as task events. */
  readonly notes?: readonly string[];
  /** `undefined` if the task uses the network of the node or of its group. */
  readonly network?: DriverNetwork | undefined;
  /** Whether a recovered task had already ended when it was found. Default: it may still run. */
  readonly hasEnded?: boolean;
  /** Resolves when the task has ended; never rejects. */
  readonly exit: Promise<TaskExit>;
  /**
   * Pids on the node whose listening sockets, and those of their descendants, belong to the task. Port forwarding reaches
   * only these and the `publishedPorts`. Default: the `pids` of its usage.
   */
  processes?(): Promise<readonly number[]>;
  /** TCP ports of the node that the driver has bound, and forwards to the task. */
  publishedPorts?(): Promise<readonly number[]>;
  /** @param signal - such as `SIGHUP` @throws DRIVER_SIGNAL_INVALID */
  signal(signal: string): Promise<void>;
  /**
   * Asks the task to stop, and kills it after `timeoutMs`. Resolves when it has ended. @param options - `signal`: empty
   * for the driver's default
   */
  stop(options: { readonly signal: string; readonly timeoutMs: number }): Promise<void>;
  usage(options?: TaskUsageOptions): Promise<TaskUsage>;
  /** Starts a capture. The stream is untrusted, and its format is private to the `node` driver: wrappers pass it on. */
  profile?(request: TaskProfileRequest): Promise<Readable>;
  /** Runs a command with the task's environment, user, files and network. Missing if the driver cannot. */
  execute?(command: TaskCommand): Promise<RunningCommand>;
  /** Detaches from the task, which keeps running when the agent stops. */
  detach(): Promise<void>;
}

/** Contribution point: a way to run tasks. The key is `name`. */
export interface TaskDriver extends Contribution {
  readonly name: string;
  /**
   * A Standard Schema for the `config` of tasks. Servers that have the driver warn about a job that does not match, and the node
   * fails such a task without calling `start`. It only checks: the driver gets the settings as the job has them.
   */
  readonly configSchema?: ConfigSchema | undefined;
  /** Default: {@link PLAIN_DRIVER}. */
  readonly abilities?: DriverAbilities;
  /**
   * Returns the abilities for one task, if they depend on the task. The result `undefined` stands for `abilities`.
   * @param config - the driver settings as the job has them: neither checked nor interpolated
   * @param handle - the handle of the task's current run, which may be older than the node's settings
   */
  abilitiesFor?(config: Readonly<Record<string, unknown>>, handle?: RunningTask['handle']): DriverAbilities | undefined;
  /**
   * For drivers whose tasks can only join networks that the driver has created itself. The other tasks of the group join
   * these networks too.
   */
  readonly groupNetworks?: GroupNetworks;
  /** Checks whether the driver can run on this node; called every 30 seconds. @param node - this node */
  fingerprint(node?: { readonly id: string }): Promise<Omit<DriverInfo, 'updateTimeMs'>>;
  /**
   * Starts a task. Rejects with DRIVER_CONFIG_INVALID, which names the setting and its value, with DRIVER_START_REFUSED if
   * another attempt on this node would fail as well, or with the reason why the start failed.
   */
  start(task: TaskStart): Promise<RunningTask>;
  /**
   * Downloads what `start` will need, such as an image, while the allocation that the task replaces keeps running.
   * Resolves when that is on the node, or at once if the driver cannot tell yet what it is. A rejection ends the wait, and
   * does not fail the task. `start` may be called before it has settled, and it is called again after a restart of the agent.
   */
  prefetch?(task: TaskPrefetch): Promise<void>;
  /**
   * Finds a task by its handle; `undefined` if it no longer runs and its exit status is unknown. A rejection means that it
   * may still run, and the call is repeated.
   */
  recover(handle: Readonly<Record<string, unknown>>, task: TaskStart): Promise<RunningTask | undefined>;
  /**
   * For drivers that keep their own record in `recordsDirectory`: finds a running or ended task that the agent has no
   * record of. `undefined` if there is none, or only the run that `task.before` names.
   */
  find?(task: TaskStart): Promise<RunningTask | undefined>;
  /**
   * Pins tasks without reserved cores to the given ones, running tasks included. Called before the first task and
   * whenever these cores change, on nodes that offer cores for reservation.
   */
  shareCores?(cores: readonly number[]): void;
  /** Stops a task that {@link TaskDriver.find} would find, for a directory whose allocation should no longer run. */
  clear?(taskDir: string): Promise<void>;
}
