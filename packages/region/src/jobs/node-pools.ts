import { NODE_POOL_WIRE, type NodePool } from '@steppe/domain';
import { ALL_NODE_POOL, BUILT_IN_NODE_POOLS, DEFAULT_NODE_POOL, SCHEDULER_ALGORITHMS } from '@steppe/domain/internal';
import { JOBS, type Indexed, type StateReader, type StateStore } from '@steppe/state';
import { NODE_POOLS, NODES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { jobOfRow } from '../scheduling/job-rows.js';
import { MAX_DESCRIPTION, withBuiltIn } from './named-rows.js';

const NODE_POOL_NAME = /^[a-zA-Z0-9-_]{1,128}$/;

/** All node pools, including the built-in ones. */
export const nodePoolsOf = (reader: StateReader): readonly NodePool[] =>
  withBuiltIn(reader.rows(NODE_POOLS), [
    { ...NODE_POOL_WIRE.empty, name: ALL_NODE_POOL, description: 'Node pool with all nodes in the cluster.' },
    { ...NODE_POOL_WIRE.empty, name: DEFAULT_NODE_POOL, description: 'Default node pool.' },
  ]);

export const hasNodePool = (reader: StateReader, name: string): boolean =>
  BUILT_IN_NODE_POOLS.includes(name) || reader.get(NODE_POOLS, name) !== undefined;

/** Objects that still use a node pool. */
export function usersOfPool(reader: StateReader, name: string): 'nodes' | 'non-terminal jobs' | undefined {
  for (const { nodePool } of reader.range(NODES)) if (nodePool === name) return 'nodes';
  for (const row of reader.range(JOBS)) {
    if (row.status !== 'dead' && jobOfRow(reader, row).nodePool === name) return 'non-terminal jobs';
  }
  return undefined;
}

/** @throws NODE_POOL_REFUSED */
export function checkNodePool(pool: NodePool): void {
  const { name, description, schedulerConfiguration } = pool;
  if (!NODE_POOL_NAME.test(name)) {
    throw poolRefused(`invalid name ${goQuote(name)}, must match regex ${NODE_POOL_NAME.source}`);
  }
  if (description.length > MAX_DESCRIPTION) throw poolRefused(`description longer than ${MAX_DESCRIPTION}`);
  if (BUILT_IN_NODE_POOLS.includes(name)) throw poolRefused(`modifying node pool ${goQuote(name)} is not allowed`);
  if (pool.nodeIdentityTtlMs < 0) throw poolRefused('node identity TTL must not be negative');
  const algorithm = schedulerConfiguration?.algorithm ?? '';
  if (algorithm !== '' && !SCHEDULER_ALGORITHMS.includes(algorithm)) {
    throw poolRefused(`invalid scheduler algorithm: ${algorithm}`);
  }
}

/** Writes node pools. */
export class NodePools {
  readonly #options: { readonly region: string };
  readonly #state: StateStore;

  constructor(options: { readonly region: string }, state: StateStore) {
    this.#options = options;
    this.#state = state;
  }

  /**
   * Adds a node pool, or replaces the one with the same name.
   * @throws NODE_POOL_REFUSED, and what a transaction throws
   */
  upsert(pool: NodePool): Promise<Indexed<void>> {
    checkNodePool(pool);
    return this.#state.transact((tx) => tx.put(NODE_POOLS, pool));
  }

  /** @throws NODE_POOL_NOT_FOUND, NODE_POOL_REFUSED if the pool is in use, and what a transaction throws */
  delete(name: string): Promise<Indexed<void>> {
    if (BUILT_IN_NODE_POOLS.includes(name)) throw poolRefused(`deleting node pool ${goQuote(name)} is not allowed`);
    return this.#state.transact((tx) => {
      if (!tx.delete(NODE_POOLS, name)) throw regionError('NODE_POOL_NOT_FOUND');
      const users = usersOfPool(tx, name);
      if (users !== undefined) {
        throw poolRefused(`node pool ${goQuote(name)} has ${users} in regions: [${this.#options.region}]`);
      }
    });
  }
}

const poolRefused = (reason: string) => regionError('NODE_POOL_REFUSED', reason);
