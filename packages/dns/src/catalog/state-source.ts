import { isHealthyService, serviceHealth, withoutSpared } from '@steppe/domain/internal';
import type { StateSnapshot, StateStore, WatchTarget } from '@steppe/state';
import {
  NODES,
  SERVICE_EXISTENCE,
  SERVICE_INSTANCES,
  serviceKey,
  SERVICES,
  type ServiceRow,
} from '@steppe/state/internal';
import {
  WAIT_MS,
  type BlockingRead,
  type Instance,
  type Service,
  type ServiceSource,
  type Versioned,
} from './service-source.js';

/** Bounds the work for one read of changes. */
const PAGE_INSTANCES = 2_000;
const PAGE_TAG_BYTES = 256 * 1_024;
/** Further tags are left out, so that a reply fits into an RPC message. */
const MAX_TAG_BYTES = 2 * 1_024 * 1_024;
/** No DNS name is longer. */
const MAX_TAG_LENGTH = 253;

/** Each call of a node has its own source, so the sorted rows are kept for the store. */
const sorted = new WeakMap<
  StateStore,
  { readonly revision: number; readonly byNamespace: Map<string, readonly ServiceRow[]> }
>();

/** Reads services from a server's own copy of the state. */
export class StateSource implements ServiceSource {
  readonly #state: StateStore;

  constructor(state: StateStore) {
    this.#state = state;
  }

  names(namespace: string, read: BlockingRead): Promise<Versioned<readonly string[]>> {
    return this.#read({ ...SERVICE_EXISTENCE, namespace }, read, (snapshot) =>
      Array.from(snapshot.range(SERVICES, { prefix: `${namespace}/` }), ({ serviceName }) => serviceName),
    );
  }

  instances(namespace: string, serviceName: string, read: BlockingRead): Promise<Versioned<readonly Instance[]>> {
    const key = serviceKey({ namespace, serviceName });
    return this.#read({ table: SERVICES, key }, read, (snapshot) => healthyInstances(snapshot, key, { bytes: 0 }));
  }

  async changes(namespace: string, read: BlockingRead): Promise<Versioned<readonly Service[]>> {
    const { index, value: snapshot } = await this.#read({ table: SERVICES, namespace }, read, (all) => all);
    const all = this.#sortByChange(snapshot, namespace);
    const changed = all.slice(all.findLastIndex(({ modifyIndex }) => modifyIndex <= read.index) + 1);
    const value: Service[] = [];
    const used = { bytes: 0 };
    let [count, lastIndex] = [0, 0];
    for (const row of changed) {
      const isFull = count >= PAGE_INSTANCES || used.bytes >= PAGE_TAG_BYTES;
      if (isFull && row.modifyIndex > lastIndex) return { index: lastIndex, value };
      value.push({ name: row.serviceName, instances: healthyInstances(snapshot, serviceKey(row), used) });
      count += row.instances;
      lastIndex = row.modifyIndex;
    }
    return { index, value };
  }

  /** One change wakes every node, so they share one scan of the namespace. */
  #sortByChange(snapshot: StateSnapshot, namespace: string): readonly ServiceRow[] {
    const revision = snapshot.revision(SERVICES);
    let known = sorted.get(this.#state);
    if (known?.revision !== revision) {
      known = { revision, byNamespace: new Map() };
      sorted.set(this.#state, known);
    }
    const rows =
      known.byNamespace.get(namespace) ??
      [...snapshot.range(SERVICES, { prefix: `${namespace}/` })].toSorted((a, b) => a.modifyIndex - b.modifyIndex);
    // A caller can name any number of namespaces that do not exist.
    if (rows.length > 0) known.byNamespace.set(namespace, rows);
    return rows;
  }

  async #read<T>(
    target: WatchTarget,
    { index, signal }: BlockingRead,
    select: (snapshot: StateSnapshot) => T,
  ): Promise<Versioned<T>> {
    const state = this.#state;
    if (index > 0) await state.waitBeyond(target, index, { timeoutMs: WAIT_MS, signal });
    // An empty state would deny that any service exists.
    if (!state.isLoaded) throw new Error('this server has not loaded the state yet');
    return { index: state.index, value: select(state.snapshot()) };
  }
}

/** Nodes get the result, so it has only what DNS shows. @param used - counts the tags of the reply */
function healthyInstances(snapshot: StateSnapshot, key: string, used: { bytes: number }): readonly Instance[] {
  const fits = (tag: string): boolean => {
    if (tag.length > MAX_TAG_LENGTH || used.bytes >= MAX_TAG_BYTES) return false;
    used.bytes += Buffer.byteLength(JSON.stringify(tag)) + 1;
    return true;
  };
  const healthy = [...snapshot.find(SERVICE_INSTANCES, 'service', key)].filter(
    (row) => !row.isDeleted && isHealthyService(serviceHealth(row, snapshot.get(NODES, row.nodeId))),
  );
  return withoutSpared(healthy).map(({ address, port, datacenter, tags }) => ({
    address,
    port,
    datacenter,
    tags: tags.filter(fits),
  }));
}
