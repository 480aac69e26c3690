import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import { existsSync, realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { SYSTEM_PATH } from '../../host/system-tools.js';
import type { ExecContext } from '../commands/exec-context.js';
import { DriverConfig } from '../driver-config.js';
import { findInRoot, type TaskRoot } from '../exec/find-in-root.js';
import { SandboxDriver } from '../exec/sandbox-driver.js';
import type { SystemView } from '../exec/system-view.js';
import type { RunningTask, TaskCommand, TaskStart } from '../task-driver.js';
import type { ModuleTask } from './module-task.js';
import { heapFlags, nodeCommand, withLeastMemory } from './node-command.js';
import { NODE_BIN_DIR, NodeInstallation, pathInSandbox } from './node-installation.js';

/** The suffixes that `node FILE` tries. */
const MODULE_SUFFIXES = ['', '.js', '/package.json', '/index.js'];
const NOT_FOUND = 'was not found in the sandbox, which has only local/, alloc/, secrets/ and the volumes';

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
    return this.startInSandbox(withLeastMemory(start), withHeaders(system, start), (root) => {
      const config = this.readConfig(start);
      const module = findModule(config, root);
      const command = executableOf(config);
      if (config.has('executable') && findInRoot(command, root) === undefined)
        throw config.invalid('executable', NOT_FOUND);
      const options = { preload: pathInSandbox(preload), isLimited: true };
      return {
        command,
        ...nodeCommand({ ...task, module, root: '/' }, withHeapOptions(withNodeInPath(start, config)), options),
      };
    });
  }

  protected readConfig({ config }: TaskStart): DriverConfig {
    return new DriverConfig('node', config, DRIVER_SETTINGS.node);
  }

  protected override commandPlace(task: TaskStart, pid: number, command: TaskCommand): Promise<ExecContext> {
    return super.commandPlace(withLeastMemory(withNodeInPath(task, this.readConfig(task))), pid, command);
  }

  protected override withCommands<T extends RunningTask | undefined>(running: T, task: TaskStart): T {
    if (running !== undefined) Object.assign(running.handle, { isolation: 'sandbox' });
    return super.withCommands(running, task);
  }
}

const executableOf = (config: DriverConfig): string =>
  posix.resolve('/', config.text('executable', posix.join(NODE_BIN_DIR, 'node')));

/** A task that compiles addons asks for the headers of the agent's Node.js, and finds them beside that as usual. */
function withHeaders(system: SystemView, { env }: TaskStart): SystemView {
  const headers = posix.join(process.execPath, '../../include/node');
  if (env['STEPPE_NODE_HEADERS'] === undefined || !existsSync(posix.join(headers, 'node.h'))) return system;
  return system.with([{ source: realpathSync(headers), target: pathInSandbox(headers) }], []);
}

const withNodeInPath = (task: TaskStart, config: DriverConfig): TaskStart => ({
  ...task,
  env: { ...task.env, PATH: `${posix.dirname(executableOf(config))}:${task.env['PATH'] || SYSTEM_PATH}` },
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
  const remedy = `a file of the node needs isolation = "process", and that mode in allowed_isolation of the node's plugin "node"`;
  throw config.invalid('module', posix.isAbsolute(config.text('module')) ? `${NOT_FOUND}; ${remedy}` : NOT_FOUND);
}
