import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import type { Mutation, StateImage } from '../change/commit.js';
import { EtcdClient, type EtcdClientOptions } from '../engine/etcd/etcd-client.js';
import type { Fence } from '../engine/etcd/etcd-writer.js';
import { EtcdEngine, type EtcdEngineDeps } from '../engine/etcd/etcd-engine.js';
import { etcdKeys } from '../engine/etcd/etcd-keys.js';
import type { EngineSink } from '../engine/state-engine.js';
import type { EtcdCluster } from './etcd-cluster.js';

export const runtime = {
  clock: new SystemClock(),
  logger: silentLogger,
  metrics: noMetrics,
  random: new SystemRandom(),
};

export const put = (key: string, value = '1'): Mutation => ({ op: 'put', table: 't', key, value, createIndex: 0 });

/** Engines that use a cluster. The tests decide which of them leads. */
export class EtcdEngines {
  readonly #cluster: EtcdCluster;
  readonly #clients: EtcdClient[] = [];
  #prefixes = 0;

  constructor(cluster: EtcdCluster) {
    this.#cluster = cluster;
  }

  newPrefix(): string {
    this.#prefixes += 1;
    return `/test/${this.#prefixes}`;
  }

  newClient(options: Partial<EtcdClientOptions> = {}): EtcdClient {
    const client = new EtcdClient({ addresses: this.#cluster.addresses, ...options }, runtime);
    this.#clients.push(client);
    return client;
  }

  /** Stops the cluster, and closes all clients that were created here. */
  async stop(): Promise<void> {
    for (const client of this.#clients) client.close();
    await this.#cluster.stop();
  }

  /** Makes the caller the leader, deposing any other. */
  async seize(prefix: string): Promise<Fence> {
    const client = this.newClient();
    const key = etcdKeys(prefix).leader;
    await client.txn({ compare: [], success: [{ deleteRange: { key } }], failure: [] });
    const { header } = await client.txn({ compare: [], success: [{ put: { key, value: 'x' } }], failure: [] });
    client.close();
    return { key, createRevision: header?.revision ?? 0 };
  }

  engineAt(prefix: string, fence: () => Fence | undefined, deps: Partial<EtcdEngineDeps> = {}): EtcdEngine {
    return new EtcdEngine({
      ...runtime,
      client: deps.client ?? this.newClient(),
      keys: etcdKeys(prefix),
      fence,
      hasLeader: () => true,
      onDeposed: () => undefined,
      ...deps,
    });
  }

  /** Opens an engine that leads, with a sink that records its calls. */
  async leaderAt(prefix: string, deps: Partial<EtcdEngineDeps> = {}) {
    const fence = await this.seize(prefix);
    return this.openedAt(prefix, () => fence, deps);
  }

  async openedAt(prefix: string, fence: () => Fence | undefined = () => undefined, deps: Partial<EtcdEngineDeps> = {}) {
    const engine = this.engineAt(prefix, fence, deps);
    const sink = new Recorder();
    await engine.open(sink);
    return { engine, sink };
  }
}

/** Records what an engine delivers. */
export class Recorder implements EngineSink {
  readonly images: StateImage[] = [];
  readonly commits: Parameters<EngineSink['commit']>[0][] = [];
  readonly #values = new Map<string, string>();
  #notify: () => void = () => undefined;

  /** Current rows of the table `t`, by key. */
  get rows(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#values);
  }

  reset(image: StateImage): void {
    this.images.push(image);
    this.#values.clear();
    for (const { key, value } of image.tables.get('t')?.rows ?? []) this.#values.set(key, value);
    this.#notify();
  }

  commit(commit: Parameters<EngineSink['commit']>[0]): void {
    this.commits.push(commit);
    for (const mutation of commit.mutations) {
      if (mutation.op === 'put') this.#values.set(mutation.key, mutation.value);
      else this.#values.delete(mutation.key);
    }
    this.#notify();
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await new Promise<void>((resolve) => (this.#notify = resolve));
  }
}
