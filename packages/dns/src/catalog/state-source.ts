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
import { WAIT_MS, type BlockingRead, type Instance, type ServiceSource, type Versioned } from './service-source.js';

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
    return this.#read({ table: SERVICES, key }, read, (snapshot) =>
      [...snapshot.find(SERVICE_INSTANCES, 'service', key)].filter(
        (row) => !row.isDeleted && isHealthyService(serviceHealth(row, snapshot.get(NODES, row.nodeId))),
      ),
    );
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
