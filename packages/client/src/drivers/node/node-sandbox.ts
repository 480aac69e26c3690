import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import { posix } from 'node:path';
import { SYSTEM_PATH } from '../../host/system-tools.js';
import type { ExecContext } from '../commands/exec-context.js';
import { DriverConfig } from '../driver-config.js';
import { findInRoot, type TaskRoot } from '../exec/find-in-root.js';
import { SandboxDriver } from '../exec/sandbox-driver.js';
import type { RunningTask, TaskCommand, TaskStart } from '../task-driver.js';
import type { ModuleTask } from './module-task.js';
import { heapFlags, nodeCommand, withLeastMemory } from './node-command.js';
import { NODE_BIN_DIR, NodeInstallation, pathInSandbox } from './node-installation.js';

/** The suffixes that `node FILE` tries. */
const MODULE_SUFFIXES = ['', '.js', '/package.json', '/index.js'];

/** Whether a handle is that of a sandboxed task. The job does not tell, because the node's default can change. */
export const isSandboxHandle = (handle: RunningTask['handle']): boolean => handle['isolation'] === 'sandbox';

/** Runs the tasks of the `node` driver that have `isolation = "sandbox"`. */
export class NodeSandbox extends SandboxDriver {
  readonly #installation = new NodeInstallation();

  /** Why this node cannot run such tasks; `undefined` if it can. */
  override findProblem(): Promise<string | undefined> {
    return super.findProblem();
  }

  async start(start: TaskStart, task: Omit<ModuleTask, 'module'>, preload: string): Promise<RunningTask> {
    await this.requireSystem();
    const system = await this.#installation.addTo(this.readSystemView(), preload);
    return this.startInSandbox(withLeastMemory(start), system, (root) => {
      const module = findModule(this.readConfig(start), root);
      const options = { preload: pathInSandbox(preload), isLimited: true };
      return {
        command: posix.join(NODE_BIN_DIR, 'node'),
        ...nodeCommand({ ...task, module, root: '/' }, withHeapOptions(withNodeInPath(start)), options),
      };
    });
  }

  protected readConfig({ config }: TaskStart): DriverConfig {
    return new DriverConfig('node', config, DRIVER_SETTINGS.node);
  }

  protected override commandPlace(task: TaskStart, pid: number, command: TaskCommand): Promise<ExecContext> {
    return super.commandPlace(withLeastMemory(withNodeInPath(task)), pid, command);
  }

  protected override withCommands<T extends RunningTask | undefined>(running: T, task: TaskStart): T {
    if (running !== undefined) Object.assign(running.handle, { isolation: 'sandbox' });
    return super.withCommands(running, task);
  }
}

const withNodeInPath = (task: TaskStart): TaskStart => ({
  ...task,
  env: { ...task.env, PATH: `${NODE_BIN_DIR}:${task.env['PATH'] || SYSTEM_PATH}` },
});

/** Child processes cannot see the cgroup, and would size their heaps for the whole machine. The job's own options win. */
function withHeapOptions(task: TaskStart): TaskStart {
  const options = [...heapFlags(task.resources, true), task.env['NODE_OPTIONS'] ?? ''];
  return { ...task, env: { ...task.env, NODE_OPTIONS: options.join(' ').trim() } };
}

/** @throws DRIVER_CONFIG_INVALID */
function findModule(config: DriverConfig, root: TaskRoot): string {
  const name = posix.resolve('/', config.text('module'));
  for (const suffix of MODULE_SUFFIXES) {
    const path = findInRoot(`${name}${suffix}`, root)?.path;
    if (path !== undefined) return path.slice(0, path.length - suffix.length) || '/';
  }
  throw config.invalid(
    'module',
    'was not found in the sandbox, which has only local/, alloc/, secrets/ and the volumes',
  );
}
