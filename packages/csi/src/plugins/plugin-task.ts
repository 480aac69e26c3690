import { userInfo } from 'node:os';
import { posix } from 'node:path';
import type { AllocHookContext, TaskHook, TaskHookContext, TaskMount, Variables } from '@steppe/client';
import type { CsiHost } from '@steppe/client/internal';
import type { Task } from '@steppe/domain';
import { name as nameSchema } from '@steppe/domain/schema/internal';
import type { Clock, Timer } from '@steppe/runtime';
import * as v from 'valibot';
import { CSI_EVENTS } from '../events.js';
import { SOCKET_NAME, type CsiDirectory } from '../files/csi-directory.js';
import { instanceName } from '../files/paths.js';
import type { PluginRegistry } from './plugin-registry.js';

export interface PluginTaskContext {
  readonly allocation: AllocHookContext;
  readonly task: TaskHookContext;
  readonly csiPlugin: NonNullable<Task['csiPlugin']>;
}

interface Deps {
  readonly host: Pick<CsiHost, 'abilities'>;
  readonly directory: CsiDirectory;
  readonly plugins: PluginRegistry;
  readonly clock: Clock;
}

/** Gives a plugin its directories, and registers it while it runs. */
export class PluginTask implements TaskHook {
  readonly #context: PluginTaskContext;
  readonly #deps: Deps;
  readonly #name: string;
  readonly #base: string;
  readonly #isolation: 'none' | 'sandbox' | 'container';
  #healthTimer: Timer | undefined;

  constructor(context: PluginTaskContext, deps: Deps) {
    const { allocation, task, csiPlugin } = context;
    const { fileSystem, defaultUser } = deps.host.abilities(task.task());
    this.#context = context;
    this.#deps = deps;
    this.#name = instanceName(allocation.id, task.name);
    this.#base = deps.directory.base(csiPlugin.id, csiPlugin.type);
    this.#isolation = fileSystem === 'node' ? 'none' : defaultUser === undefined ? 'container' : 'sandbox';
  }

  async prepare(): Promise<Variables> {
    const { directory, plugins } = this.#deps;
    const problem = this.#findProblem();
    if (problem !== undefined) throw new Error(problem);
    await plugins.remove(this.#name);
    await directory.preparePlugin(this.#name, this.#base);
    if (this.#context.csiPlugin.type === 'monolith') directory.linkMonolith(this.#context.csiPlugin.id);
    if (this.#isolation === 'none') await directory.linkSocket(this.#name);
    return this.resume();
  }

  async resume(): Promise<Variables> {
    if (Object.hasOwn(this.#context.task.task().env, 'CSI_ENDPOINT')) return {};
    const socket =
      this.#isolation === 'none'
        ? this.#deps.directory.shortSocket(this.#name)
        : posix.join(this.#mountDir, SOCKET_NAME);
    return { CSI_ENDPOINT: `unix://${socket}` };
  }

  mounts(): readonly TaskMount[] {
    if (this.#isolation === 'none') return [];
    const plain = { readOnly: false, propagation: 'private' } as const;
    const socket = { ...plain, source: posix.dirname(this.#deps.directory.socket(this.#name)), target: this.#mountDir };
    if (this.#isolation === 'sandbox') return [socket];
    const propagation = this.#context.csiPlugin.type === 'controller' ? 'private' : 'bidirectional';
    return [
      socket,
      // A replacement must see the volumes that its predecessor has mounted.
      { ...plain, source: this.#base, target: this.#baseDir, propagation, isRecursive: true },
      { ...plain, source: '/dev', target: '/dev', isRecursive: true },
    ];
  }

  async started(): Promise<void> {
    const { allocation, task, csiPlugin } = this.#context;
    const { id: pluginId, type } = csiPlugin;
    const { id: allocId, createIndex } = allocation.current().allocation;
    const record = { name: this.#name, pluginId, type, allocId, createIndex, baseDir: this.#baseDir };
    const instance = this.#deps.plugins.add(record, () => {
      this.#healthTimer?.cancel();
      task.note(instance.isHealthy === true ? CSI_EVENTS.healthy(pluginId) : CSI_EVENTS.unhealthy(instance.problem));
    });
    if (instance.isHealthy !== undefined) return;
    const timeoutMs = csiPlugin.healthTimeoutMs > 0 ? csiPlugin.healthTimeoutMs : 30_000;
    this.#healthTimer = this.#deps.clock.setTimer(timeoutMs, () => {
      task.note(CSI_EVENTS.unhealthy(`CSI plugin failed probe: ${instance.problem}`));
      task.restartUnhealthy(CSI_EVENTS.healthTimeout(timeoutMs));
    });
  }

  stopping(): Promise<void> {
    this.release();
    return this.#deps.plugins.remove(this.#name);
  }

  release(): void {
    this.#healthTimer?.cancel();
  }

  get #mountDir(): string {
    return this.#inTask(this.#context.csiPlugin.mountDir || '/csi');
  }

  get #baseDir(): string {
    return this.#isolation === 'none'
      ? this.#base
      : this.#inTask(this.#context.csiPlugin.stagePublishBaseDir || '/local/csi');
  }

  #inTask(path: string): string {
    return posix.resolve('/', this.#context.task.interpolate(path));
  }

  #findProblem(): string | undefined {
    const { id, type } = this.#context.csiPlugin;
    const { driver, user } = this.#context.task.task();
    // The servers would refuse the whole registration.
    if (!v.is(nameSchema, id)) return 'the ID of the plugin is too long';
    if (this.#isolation === 'none') {
      return user === '' || user === userInfo().username
        ? undefined
        : `a plugin without filesystem isolation must run as the agent's user, not as "${user}"`;
    }
    if (this.#mountDir === this.#baseDir) return 'mount_dir and stage_publish_base_dir must differ';
    if (type === 'controller') return undefined;
    if (this.#isolation === 'container') return this.#deps.directory.findPropagationProblem();
    return `a ${type} plugin cannot mount volumes from the sandbox of the driver "${driver}": use docker, podman or raw_exec`;
  }
}
