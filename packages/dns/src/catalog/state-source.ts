import { isHealthyService, serviceHealth } from '@steppe/domain/internal';
import {
  NODES,
  SERVICE_INSTANCES,
  serviceKey,
  SERVICES,
  type StateSnapshot,
  type StateStore,
  type WatchTarget,
} from '@steppe/state';
import { SERVICE_EXISTENCE } from '@steppe/state/internal';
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
    return this.#read({ table: SERVICES, key }, read, (snapshot) => healthyInstances(snapshot, key));
  }

  async changes(namespace: string, read: BlockingRead): Promise<Versioned<readonly Service[]>> {
    const { index, value: snapshot } = await this.#read({ table: SERVICES, namespace }, read, (all) => all);
    const changed = [...snapshot.range(SERVICES, { prefix: `${namespace}/` })]
      .filter(({ modifyIndex }) => modifyIndex > read.index)
      .toSorted((a, b) => a.modifyIndex - b.modifyIndex);
    const value: Service[] = [];
    let [count, lastIndex] = [0, 0];
    for (const row of changed) {
      if (count >= PAGE_INSTANCES && row.modifyIndex > lastIndex) return { index: lastIndex, value };
      value.push({ name: row.serviceName, instances: healthyInstances(snapshot, serviceKey(row)) });
      count += row.instances;
      lastIndex = row.modifyIndex;
    }
    return { index, value };
  }

  async #read<T>(
    target: WatchTarget,
    { index, signal }: BlockingRead,
    select: (snapshot: StateSnapshot) => T,
  ): Promise<Versioned<T>> {
    const state = this.#state;
    if (index > 0) await state.waitBeyond(target, index, { timeoutMs: WAIT_MS, signal });
    // An empty state would deny that any service exists.
    if (state.isLoaded === false) throw new Error('this server has not loaded the state yet');
    return { index: state.index, value: select(state.snapshot()) };
  }
}

/** Nodes get the result, so it has only what DNS shows. */
const healthyInstances = (snapshot: StateSnapshot, key: string): readonly Instance[] =>
  [...snapshot.find(SERVICE_INSTANCES, 'service', key)]
    .filter((row) => !row.isDeleted && isHealthyService(serviceHealth(row, snapshot.get(NODES, row.nodeId))))
    .map(({ address, port, datacenter, tags }) => ({ address, port, datacenter, tags }));
