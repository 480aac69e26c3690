import { INGRESS_JOB } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS, type StateStore, type Table } from '@steppe/state';
import { ALLOCATIONS, APPS, NODES, SERVICE_INSTANCES } from '@steppe/state/internal';
import { LRUCache } from '@steppe/values/internal';

/** What a value depends on, besides the rows of its namespace and those of the ingress. */
export interface Dependencies {
  /** The namespaces whose apps compete for its domains. */
  readonly rivals: ReadonlySet<string>;
  /** The nodes of its instances. */
  readonly nodeIds: ReadonlySet<string>;
}

const MAX_NAMESPACES = 4_096;

/**
 * Caches a value that is derived from each namespace, so that a change in one namespace does not recompute the others.
 */
export class NamespaceCache<T extends Dependencies> {
  readonly #state: StateStore;
  readonly #tables: readonly Table[];
  readonly #derive: (namespace: string) => T;
  readonly #entries = new LRUCache<string, { readonly stamp: string; readonly value: T }>({ max: MAX_NAMESPACES });

  /** @param derive - computes the value of a namespace from the current state */
  constructor(state: StateStore, subject: 'apps' | 'instances', derive: (namespace: string) => T) {
    this.#state = state;
    this.#tables = subject === 'apps' ? [APPS, JOB_VERSIONS] : [APPS, JOBS, SERVICE_INSTANCES, ALLOCATIONS];
    this.#derive = derive;
  }

  get(namespace: string): T {
    const known = this.#entries.get(namespace);
    if (known !== undefined && known.stamp === this.#stampOf(namespace, known.value)) return known.value;
    const value = this.#derive(namespace);
    this.#entries.set(namespace, { stamp: this.#stampOf(namespace, value), value });
    return value;
  }

  #stampOf(own: string, { rivals, nodeIds }: Dependencies): string {
    const snapshot = this.#state.snapshot();
    const indexOf = (table: Table, namespace: string): number => this.#state.changeIndex({ table, namespace });
    return [
      ...[JOB_VERSIONS, ALLOCATIONS].map((table) => indexOf(table, INGRESS_JOB.namespace)),
      ...this.#tables.map((table) => indexOf(table, own)),
      ...Array.from(rivals, (namespace) => [indexOf(APPS, namespace), indexOf(JOB_VERSIONS, namespace)]),
      ...Array.from(nodeIds, (id) => snapshot.get(NODES, id)?.modifyIndex),
    ].join();
  }
}
