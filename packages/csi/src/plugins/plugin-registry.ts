import type { CsiService } from '@steppe/client/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { SerialQueue, withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { RecordStore } from '../files/record-store.js';
import { CsiCallError } from '../plugin-client/call-error.js';
import type { PluginClient } from '../plugin-client/plugin-client.js';
import type { NodeService } from '../volumes/node-volume.js';
import { PluginInstance, type InstanceRecord } from './plugin-instance.js';

interface Deps {
  readonly store: RecordStore<InstanceRecord>;
  readonly connect: (name: string) => PluginClient;
  readonly onChange: (pluginId: string) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Entry {
  readonly instance: PluginInstance;
  readonly abort: AbortController;
  /** Missing for a restored instance whose task has not been recovered. */
  onHealth?: () => void;
}

type Service = 'controller' | 'node';

const RESTORE_TIMEOUT_MS = 500;

/** The running plugins of a node. They are stored, so that a restarted agent has them in its first registration. */
export class PluginRegistry {
  readonly #deps: Deps;
  readonly #entries = new Map<string, Entry>();
  readonly #writes = new SerialQueue();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  get registration(): CsiService['registration'] {
    const [controllers, nodes] = [this.#describeAll('controller'), this.#describeAll('node')];
    return { ...(controllers && { csiControllerPlugins: controllers }), ...(nodes && { csiNodePlugins: nodes }) };
  }

  controller(pluginId: string): PluginClient | undefined {
    return this.#select('controller').get(pluginId)?.client;
  }

  nodeService(pluginId: string): NodeService | undefined {
    const instance = this.#select('node').get(pluginId);
    return (
      instance?.record.node && { ...instance.record.node, baseDir: instance.record.baseDir, client: instance.client }
    );
  }

  async restore(): Promise<void> {
    const { clock, connect, store } = this.#deps;
    const restoreOne = async (record: InstanceRecord): Promise<void> => {
      const probe = withDeadline({ clock, timeoutMs: RESTORE_TIMEOUT_MS }, (signal) =>
        connect(record.name).probe(signal),
      );
      const result = await probe.catch((error: unknown) => error);
      if (result instanceof CsiCallError && result.failure.code === 'UNAVAILABLE')
        await this.#write(() => store.remove(record.name));
      else this.#start(record);
    };
    await Promise.all((await store.load()).map(restoreOne));
  }

  /** Monitors a running task, or adopts its restored instance. @param onHealth - called when its health changes */
  add(record: InstanceRecord, onHealth: () => void): PluginInstance {
    const entry = this.#entries.get(record.name) ?? this.#start(record);
    entry.onHealth = onHealth;
    return entry.instance;
  }

  async remove(name: string): Promise<void> {
    const entry = this.#entries.get(name);
    if (entry === undefined) return;
    entry.abort.abort();
    this.#entries.delete(name);
    if (entry.instance.isHealthy === undefined) return;
    this.#deps.onChange(entry.instance.record.pluginId);
    await this.#write(() => this.#deps.store.remove(name));
  }

  async stop(): Promise<void> {
    for (const { abort } of this.#entries.values()) abort.abort();
    await this.#writes.waitUntilDrained();
  }

  #start(record: InstanceRecord): Entry {
    const { clock, connect, onChange, store } = this.#deps;
    const { name, pluginId } = record;
    const instance = new PluginInstance(record, connect(name), clock);
    const entry: Entry = { instance, abort: new AbortController() };
    this.#entries.set(name, entry);
    void instance.monitor(() => {
      // Without a task, nothing else would remove it.
      if (entry.onHealth === undefined && instance.isHealthy !== true) return void this.remove(name);
      void this.#write(() => store.save(name, instance.record));
      entry.onHealth?.();
      onChange(pluginId);
    }, entry.abort.signal);
    return entry;
  }

  /** By plugin ID, the newest instance of a service; a healthy one if there is any. */
  #select(service: Service): ReadonlyMap<string, PluginInstance> {
    const ranked = Array.from(this.#entries.values(), ({ instance }) => instance)
      .filter(({ record }) => record[service] !== undefined)
      .sort((a, b) => Number(a.isHealthy) - Number(b.isHealthy) || a.record.createIndex - b.record.createIndex);
    return new Map(ranked.map((instance) => [instance.record.pluginId, instance]));
  }

  #describeAll<S extends Service>(service: S): Record<string, NonNullable<InstanceRecord[S]>> | undefined {
    const entries = [...this.#select(service)].map(([id, { record }]) => [id, record[service]]);
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  }

  #write(write: () => Promise<void>): Promise<void> {
    return this.#writes
      .run(write)
      .catch((error: unknown) => this.#deps.logger.warn('failed to store CSI plugin', { error: errorMessage(error) }));
  }
}
