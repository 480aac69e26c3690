import type { DriverInfo } from '@steppe/domain';
import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { taskProcessTitle } from '@steppe/runtime/internal';
import { isSteppeError, nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { createRequire } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { limitsOf, type TaskCgroups } from '../cgroups/task-cgroups.js';
import { DriverConfig } from './driver-config.js';
import { isFile } from '../host/file-checks.js';
import { preloadOf, type ModuleTask } from './node/module-task.js';
import { startThread } from './node/thread-runner.js';
import { requireOwnUser } from './process-user.js';
import { driverProgram } from './program.js';
import type { ExecContext } from './commands/exec-context.js';
import { ProcessDriver } from './process-driver.js';
import { processAbilities } from './raw-exec-driver.js';
import { networkLauncher, prepareProcessNetwork } from './resolver-file.js';
import { SupervisedTasks } from './supervisor/supervised-task.js';
import type { RunningTask, TaskDriver, TaskStart } from './task-driver.js';

/** Paths of the helper programs; default: the installed ones. */
export interface NodePrograms {
  readonly supervisor: string;
  /** The preload of a process: one file that imports only modules of Node.js. */
  readonly task: string;
  /** The preload of a thread. */
  readonly thread: string;
}

export interface NodeDriverDeps {
  readonly clock: Clock;
  readonly programs?: NodePrograms;
  /** Limits the resources of tasks; default: only the size of their heap. */
  readonly cgroups?: TaskCgroups | undefined;
}

const SETTINGS = DRIVER_SETTINGS.node;
const SHORTEST_HEARTBEAT_MS = 100;

/**
 * Runs a JavaScript module in its own process or in a thread. Settings: `module`, `args`, `isolation` (`process` or
 * `thread`) and `heartbeat`, the longest time its event loop may be blocked. If the default export is a function, it is
 * called, and the task ends when it returns.
 */
export class NodeDriver extends ProcessDriver implements TaskDriver {
  readonly name = 'node';
  readonly abilities = processAbilities();
  readonly #cgroups: TaskCgroups | undefined;
  readonly #clock: Clock;
  readonly #programs: () => NodePrograms;

  constructor({ cgroups, clock, programs }: NodeDriverDeps) {
    const installed = (): NodePrograms => programs ?? installedPrograms();
    super(new SupervisedTasks({ clock, program: () => installed().supervisor }));
    this.#cgroups = cgroups;
    this.#clock = clock;
    this.#programs = installed;
  }

  async fingerprint(): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    return {
      attributes: { 'driver.node': '1', 'driver.node.version': process.versions.node },
      detected: true,
      healthy: true,
      healthDescription: 'Healthy',
    };
  }

  async start(start: TaskStart): Promise<RunningTask> {
    const config = new DriverConfig(this.name, start.config, SETTINGS);
    requireOwnUser(start, config);
    const task: ModuleTask = {
      module: moduleOf(config.text('module'), start),
      args: config.texts('args'),
      heartbeatMs: heartbeatOf(config),
      title: taskProcessTitle('node', start),
    };
    const { network, cores = [] } = start.surroundings ?? {};
    if (config.oneOf('isolation', ['process', 'thread'], 'process') === 'thread') {
      if (network !== undefined) throw config.invalid('isolation', 'must be "process" in a group with its own network');
      if (cores.length > 0) throw config.invalid('isolation', 'must be "process" for a task with reserved cores');
      const thread = await startThread(start, task, { clock: this.#clock, program: this.#programs().thread });
      return this.withCommands(thread, start);
    }
    const { memoryMb, memoryMaxMb } = start.resources;
    const cgroup = limitsOf(this.#cgroups, start, { memoryMb: Math.max(memoryMb, LEAST_MEMORY_MB) });
    const memory = memoryMaxMb > 0 ? memoryMaxMb : memoryMb;
    const { execArgv, env } = preloadOf(task, this.#programs().task, start.env);
    const command = {
      command: process.execPath,
      args: [
        `--max-old-space-size=${cgroup === undefined ? memory : heapWithin(memory)}`,
        '--enable-source-maps',
        ...execArgv,
        task.module,
        ...task.args,
      ],
      env,
      network: await prepareProcessNetwork(start),
      cgroup,
      heartbeatMs: task.heartbeatMs,
    };
    return this.withCommands(await this.tasks.start(start, command), start);
  }

  shareCores(cores: readonly number[]): void {
    this.#cgroups?.share(cores);
  }

  override async recover(
    handle: Readonly<Record<string, unknown>>,
    start: TaskStart,
  ): Promise<RunningTask | undefined> {
    // A thread does not survive its agent.
    return Object.keys(handle).length === 0 ? undefined : super.recover(handle, start);
  }

  protected async commandPlace(task: TaskStart): Promise<ExecContext> {
    const network = await prepareProcessNetwork(task);
    return { launcher: network === undefined ? [] : networkLauncher(network), env: task.env, folder: task.taskFolder };
  }
}

/** A file of the task takes precedence over a package, and over a path from the agent's working directory. */
function moduleOf(name: string, { taskFolder }: TaskStart): string {
  if (isAbsolute(name)) return name;
  const own = join(taskFolder, name);
  if (isFile(own)) return own;
  if (name.startsWith('.')) return isFile(resolve(name)) ? resolve(name) : own;
  try {
    return resolve(taskFolder, createRequire(resolve('package.json')).resolve(name));
  } catch {
    // Node.js also tries this path as a directory and with extensions, and reports it if it is missing.
    return own;
  }
}

/** Memory of a Node.js process outside its heap. */
const RUNTIME_MB = 48;
const LEAST_MEMORY_MB = 64;

/** The garbage collector should react before the kernel kills the task. */
const heapWithin = (memoryMb: number): number => {
  const limit = Math.max(memoryMb, LEAST_MEMORY_MB);
  return Math.max(limit - RUNTIME_MB, Math.floor(limit / 2));
};

const installedPrograms = (): NodePrograms => ({
  supervisor: driverProgram('task-supervisor'),
  task: driverProgram('node-task'),
  thread: driverProgram('thread-task'),
});

function heartbeatOf(config: DriverConfig): number {
  const text = config.text('heartbeat', '10s');
  try {
    const ms = nanosecondsToMs(parseGoDuration(text));
    if (ms >= SHORTEST_HEARTBEAT_MS) return ms;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
  }
  throw config.invalid('heartbeat', `must be a duration of at least ${SHORTEST_HEARTBEAT_MS}ms`);
}
