import type { AllocHookContext, TaskHook, TaskHookContext } from '@steppe/client';
import type { CsiHost } from '@steppe/client/internal';
import type { CsiCall, CsiResult } from '@steppe/domain/csi/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { CSI_EVENTS } from '../events.js';
import { CsiDirectory } from '../files/csi-directory.js';
import { instanceName } from '../files/paths.js';
import { FileRecordStore } from '../files/record-store.js';
import { CsiCallError } from '../plugin-client/call-error.js';
import { callController } from '../plugin-client/controller-calls.js';
import { PluginClient } from '../plugin-client/plugin-client.js';
import { INSTANCE_RECORD } from '../plugins/plugin-instance.js';
import { PluginRegistry } from '../plugins/plugin-registry.js';
import { PluginTask, type PluginTaskContext } from '../plugins/plugin-task.js';
import { pluginMissing } from '../volumes/node-volume.js';
import { NodeVolumes } from '../volumes/node-volumes.js';
import { VOLUME_RECORD } from '../volumes/volume-record.js';
import { VolumeTask } from '../volumes/volume-task.js';

interface Deps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How long a stopping plugin waits for the volumes of other stopping allocations. */
const STOP_DELAY_MS = 120_000;

/** Connects the plugins and volumes of a node to its files, its tasks and the servers. */
export class CsiNode {
  readonly plugins: PluginRegistry;
  readonly volumes: NodeVolumes;
  readonly #deps: Deps & { readonly host: CsiHost; readonly directory: CsiDirectory };

  static async restore(host: CsiHost, deps: Deps): Promise<CsiNode> {
    const node = new CsiNode(host, deps);
    try {
      await node.plugins.restore();
      await node.volumes.restore();
      return node;
    } catch (error) {
      await node.stop();
      throw error;
    }
  }

  private constructor(host: CsiHost, deps: Deps) {
    const directory = new CsiDirectory(host, deps.clock);
    this.#deps = { ...deps, host, directory };
    this.plugins = new PluginRegistry({
      ...deps,
      store: new FileRecordStore(directory.resolve('records/plugins'), INSTANCE_RECORD, deps.logger),
      connect: (name) => new PluginClient(directory.socket(name), deps.clock),
      onChange: (pluginId) => {
        host.onPluginsChanged();
        this.volumes.handlePluginChange(pluginId);
      },
    });
    this.volumes = new NodeVolumes({
      ...this.#deps,
      store: new FileRecordStore(directory.resolve('records/volumes'), VOLUME_RECORD, deps.logger),
      plugin: (id) => this.plugins.nodeService(id),
    });
  }

  pluginTask(context: PluginTaskContext): TaskHook {
    return new PluginTask(context, { ...this.#deps, plugins: this.plugins });
  }

  volumeTask(allocation: AllocHookContext, task: TaskHookContext): TaskHook {
    return new VolumeTask(allocation, task, { ...this.#deps, volumes: this.volumes });
  }

  /** Keeps the plugins of an allocation running while others that are stopping need them. */
  async delayPluginStop(allocation: AllocHookContext): Promise<void> {
    const { clock } = this.#deps;
    // Lets the other stops of the same batch begin.
    await sleep(clock, 0);
    await withDeadline({ clock, timeoutMs: STOP_DELAY_MS }, async (signal) => {
      for (const task of allocation.tasks()) {
        const plugin = task.task().csiPlugin;
        if (plugin === undefined || plugin.type === 'controller' || task.running() === undefined) continue;
        const scope = { pluginId: plugin.id, except: allocation.id };
        if (this.volumes.isReleaseDue(scope)) task.note(CSI_EVENTS.stopDelayed());
        await this.volumes.waitForReleases(signal, scope);
      }
    });
  }

  async removePlugins(allocation: AllocHookContext): Promise<void> {
    for (const task of allocation.tasks()) {
      const name = instanceName(allocation.id, task.name);
      await this.plugins.remove(name);
      await this.#deps.directory.removeSocketDirectory(name);
    }
  }

  async call(call: CsiCall, signal: AbortSignal): Promise<CsiResult> {
    try {
      if (call.method === 'ConfirmRelease') return { reply: await this.volumes.confirmRelease(call.request, signal) };
      if (call.method === 'NodeExpandVolume')
        return { reply: { isExpanded: await this.volumes.expand(call.request, signal) } };
      const client = this.plugins.controller(call.pluginId);
      if (client === undefined) throw new Error(pluginMissing(call.pluginId));
      return await callController(client, call, signal);
    } catch (error) {
      return {
        failure: error instanceof CsiCallError ? error.failure : { code: 'UNAVAILABLE', message: errorMessage(error) },
      };
    }
  }

  async stop(): Promise<void> {
    const { directory, logger } = this.#deps;
    await Promise.all([this.volumes.stop(), this.plugins.stop()]);
    await directory
      .close()
      .catch((error: unknown) => logger.warn('CSI directory is kept', { error: errorMessage(error) }));
  }
}
