import type { DriverInfo } from '@steppe/domain';
import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { NodeProgram, requireMounts, taskProcessTitle } from '@steppe/runtime/internal';
import { isSteppeError, nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { createRequire } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { limitsOf, type TaskCgroups } from '../cgroups/task-cgroups.js';
import { DriverConfig } from './driver-config.js';
import { isFile } from '../host/file-checks.js';
import { clientError } from '../errors.js';
import type { DriverAbilities } from './alloc-context.js';
import { execOptions, type ExecOptions } from './exec/exec-options.js';
import { libcAttribute } from './node/c-library.js';
import { RUN_MODES, type ModuleTask } from './node/module-task.js';
import { nodeCommand, withLeastMemory } from './node/node-command.js';
import {
  allowingLine,
  defaultIsolation,
  ISOLATION_MODES,
  nodeDriverOptions,
  type IsolationMode,
  type NodeDriverOptions,
} from './node/node-options.js';
import { isSandboxHandle, NodeSandbox } from './node/node-sandbox.js';
import { withProfiler } from './node/profiler/profiler-client.js';
import { withNotes } from './node/task-notes.js';
import { startThread } from './node/thread-runner.js';
import { requireOwnUser } from './process-user.js';
import { driverProgram } from './program.js';
import type { ExecContext } from './commands/exec-context.js';
import { ProcessDriver } from './process-driver.js';
import { processAbilities, workDir } from './raw-exec-driver.js';
import { networkLauncher, prepareProcessNetwork } from './resolver-file.js';
import type { RunningTask, TaskDriver, TaskStart } from './task-driver.js';

/** Paths of the helper programs; default: the installed ones. */
export interface NodePrograms {
  readonly supervisor: string;
  /** The preload of a process. It may import relative paths, but no packages, which a sandbox lacks. */
  readonly task: string;
  /** The preload of a thread. */
  readonly thread: string;
}

export interface NodeDriverDeps {
  readonly clock: Clock;
  readonly programs?: NodePrograms;
  /** Limits the resources of tasks; default: only the size of their heap, and there is no sandbox. */
  readonly cgroups?: TaskCgroups | undefined;
  /** Default: only the sandbox is allowed. */
  readonly options?: NodeDriverOptions | undefined;
  /** The settings of the `exec` driver, which apply to the sandbox. */
  readonly sandbox?: ExecOptions | undefined;
}

const SETTINGS = DRIVER_SETTINGS.node;
const WITHOUT_CGROUPS = 'Driver cannot limit tasks without cgroups';
const SHORTEST_HEARTBEAT_MS = 100;

/**
 * Runs a JavaScript module in its own process, in a sandbox or in a thread. Settings: `module`, `run`, `args`, `isolation`,
 * `executable`, `executable_version`, `work_dir` and `heartbeat`, the longest time its event loop may be blocked.
 */
export class NodeDriver extends ProcessDriver implements TaskDriver {
  readonly name = 'node';
  readonly abilities = processAbilities();
  readonly #cgroups: TaskCgroups | undefined;
  readonly #clock: Clock;
  readonly #node = new NodeProgram();
  readonly #programs: () => NodePrograms;
  readonly #options: NodeDriverOptions;
  readonly #sandbox: NodeSandbox | undefined;

  constructor({ cgroups, clock, programs, options = nodeDriverOptions(), sandbox = execOptions() }: NodeDriverDeps) {
    const installed = (): NodePrograms => programs ?? installedPrograms();
    super({ clock, program: () => installed().supervisor });
    this.#cgroups = cgroups;
    this.#clock = clock;
    this.#programs = installed;
    this.#options = options;
    this.#sandbox =
      cgroups && new NodeSandbox(sandbox, { cgroups, clock, ...(programs && { program: programs.supervisor }) });
  }

  abilitiesFor(config: TaskStart['config'], handle?: RunningTask['handle']): DriverAbilities | undefined {
    const ofRun = handle && { isolation: isSandboxHandle(handle) ? 'sandbox' : 'process' };
    const sandbox = this.#sandboxFor({ ...ofRun, ...config });
    return sandbox && { ...sandbox.abilities, portVariable: 'PORT' };
  }

  async fingerprint(): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    const installed = await this.#node.inspect();
    if ('problem' in installed) {
      const healthDescription = `Node.js at ${this.#node.path} ${installed.problem}`;
      return { attributes: {}, detected: true, healthy: false, healthDescription };
    }
    const problem = this.#sandbox === undefined ? WITHOUT_CGROUPS : await this.#sandbox.findProblem();
    const modes = this.#options.allowedIsolation.filter((mode) => mode !== 'sandbox' || problem === undefined);
    if (modes.length === 0) {
      const healthDescription = `no sandbox: ${problem}. To run tasks without one, write ${allowingLine('process', this.#options)}`;
      return { attributes: {}, detected: false, healthy: false, healthDescription };
    }
    return {
      attributes: {
        'driver.node': '1',
        'driver.node.version': installed.node,
        'driver.node.modules': installed.modules,
        ...libcAttribute(),
        'driver.node.isolation': modes.join(','),
        // The jobs of apps have constraints on these two.
        'driver.node.run': RUN_MODES.join(','),
        'driver.node.restart_unhealthy': '1',
        ...(modes.includes('sandbox') && { 'driver.node.executable': '1' }),
      },
      detected: true,
      healthy: true,
      healthDescription: 'Healthy',
    };
  }

  async start(start: TaskStart): Promise<RunningTask> {
    const config = new DriverConfig(this.name, start.config, SETTINGS);
    const mode = this.#readIsolation(config, start);
    if (mode !== 'sandbox') requireOwnUser(start, config);
    const settings: Omit<ModuleTask, 'module'> = {
      run: config.has('run') ? config.oneOf('run', RUN_MODES, 'program') : undefined,
      args: config.texts('args'),
      heartbeatMs: heartbeatOf(config),
      ...readVersion(config, mode),
      title: taskProcessTitle('node', start),
    };
    if (mode === 'sandbox') {
      if (this.#sandbox === undefined) throw clientError({ code: 'DRIVER_START_REFUSED' }, WITHOUT_CGROUPS);
      return this.#withPreload(await this.#sandbox.start(start, settings, this.#programs().task), start);
    }
    await requireMounts(workDir(config), resolve(start.taskFolder, config.text('module')));
    const task: ModuleTask = { ...settings, module: moduleOf(config.text('module'), start), root: start.taskFolder };
    const { network, cores = [] } = start.surroundings ?? {};
    if (mode === 'thread') {
      if (network !== undefined) throw config.invalid('isolation', 'must be "process" in a group with its own network');
      if (cores.length > 0) throw config.invalid('isolation', 'must be "process" for a task with reserved cores');
      if (workDir(config) !== '') throw config.invalid('isolation', 'must be "process" for a task with work_dir');
      const thread = await startThread(start, task, { clock: this.#clock, program: this.#programs().thread });
      return withNotes(this.withCommands(thread, start), start, this.#clock);
    }
    const cgroup = limitsOf(this.#cgroups, withLeastMemory(start));
    const command = {
      command: process.execPath,
      folder: workDir(config) || start.taskFolder,
      ...nodeCommand(task, start, { preload: this.#programs().task, isLimited: cgroup !== undefined }),
      network: await prepareProcessNetwork(start),
      cgroup,
    };
    return this.#withPreload(this.withCommands(await this.tasks.start(start, command), start), start);
  }

  shareCores(cores: readonly number[]): void {
    this.#cgroups?.share(cores);
  }

  override async recover(
    handle: Readonly<Record<string, unknown>>,
    start: TaskStart,
  ): Promise<RunningTask | undefined> {
    // A thread does not survive its agent.
    if (Object.keys(handle).length === 0) return undefined;
    const sandbox = isSandboxHandle(handle) ? this.#sandbox : undefined;
    return this.#withPreload(await (sandbox?.recover(handle, start) ?? super.recover(handle, start)), start);
  }

  override async find(start: TaskStart): Promise<RunningTask | undefined> {
    return this.#withPreload(await (this.#sandboxFor(start.config)?.find(start) ?? super.find(start)), start);
  }

  #withPreload<T extends RunningTask | undefined>(running: T, start: TaskStart): T {
    const isLimited = (): boolean => this.#cgroups !== undefined && this.#cgroups.problem === undefined;
    return withNotes(withProfiler(running, start, { clock: this.#clock, isLimited }), start, this.#clock);
  }

  #sandboxFor(config: TaskStart['config']): NodeSandbox | undefined {
    const mode = ISOLATION_MODES.find((each) => each === config['isolation']) ?? defaultIsolation(this.#options);
    return mode === 'sandbox' ? this.#sandbox : undefined;
  }

  /** @throws DRIVER_CONFIG_INVALID */
  #readIsolation(config: DriverConfig, { surroundings }: TaskStart): IsolationMode {
    const { allowedIsolation } = this.#options;
    const mode = config.oneOf('isolation', ISOLATION_MODES, defaultIsolation(this.#options));
    if (!allowedIsolation.includes(mode)) {
      throw config.invalid(
        'isolation',
        `must be ${allowedIsolation.join(' or ')}, unless the node has ${allowingLine(mode, this.#options)}`,
      );
    }
    // The agent has checked the user and chosen the paths before it knew the variables.
    if (surroundings?.fileSystem === (this.#sandbox !== undefined && mode === 'sandbox' ? 'node' : 'own')) {
      throw config.invalid('isolation', 'must be written without variables to turn the sandbox on or off');
    }
    return mode;
  }

  protected async commandPlace(task: TaskStart): Promise<ExecContext> {
    // The caller has only needed the permission for isolated tasks.
    if (task.surroundings?.fileSystem === 'own') {
      throw clientError(
        { code: 'DRIVER_START_REFUSED' },
        'cannot exec into a task that started before the sandbox became its default; restart the task',
      );
    }
    const network = await prepareProcessNetwork(task);
    const folder = workDir(new DriverConfig(this.name, task.config, SETTINGS)) || task.taskFolder;
    return { launcher: network === undefined ? [] : networkLauncher(network), env: task.env, folder };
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

const installedPrograms = (): NodePrograms => ({
  supervisor: driverProgram('task-supervisor'),
  task: driverProgram('node-task'),
  thread: driverProgram('thread-task'),
});

/** The job names the version of its own Node.js, because the agent never runs that. @throws DRIVER_CONFIG_INVALID */
function readVersion(config: DriverConfig, mode: IsolationMode): Pick<ModuleTask, 'nodeVersion'> {
  const nodeVersion = config.text('executable_version', '');
  if (!config.has('executable')) {
    if (nodeVersion !== '') throw config.invalid('executable_version', 'needs executable');
    return {};
  }
  if (mode !== 'sandbox') throw config.invalid('executable', 'needs isolation = "sandbox"');
  if (!/^(?:\d+\.\d+\.\d|$)/.test(nodeVersion))
    throw config.invalid('executable_version', 'must be a version such as 24.1.0');
  return { nodeVersion };
}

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
