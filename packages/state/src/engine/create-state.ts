import type { Clock, Logger, Metrics, Random, Startable } from '@steppe/runtime';
import type { Secret } from '@steppe/values';
import type { Leadership } from '../leadership/leadership.js';
import { SingleServerLeadership, type SingleServerOptions } from '../leadership/single-server-leadership.js';
import type { StoragePeers } from '../leadership/storage-peers.js';
import { createEtcdState, type EtcdStateOptions } from './etcd/create-etcd-state.js';
import { LmdbEngine, type LmdbEngineOptions } from './lmdb/lmdb-engine.js';
import { MemoryEngine } from './memory/memory-engine.js';
import type { StateEngine } from './state-engine.js';

/** Where a server stores its region's state. */
export type StateOptions = StorageOptions & {
  /** Encrypts the region's root keys in the stored state; by default they are not encrypted. */
  readonly secret?: Secret;
  /** Minimum number of commits that the log retains; values below the default of 1024 are ignored. */
  readonly logCommits?: number | undefined;
};

type StorageOptions =
  /** In memory only, for dev agents and tests. */
  | { readonly engine: 'memory' }
  | ({ readonly engine: 'lmdb' } & LmdbEngineOptions)
  | ({ readonly engine: 'etcd' } & Omit<EtcdStateOptions, keyof SingleServerOptions>)
  /** Custom storage, created by the caller. */
  | { readonly engine: 'other'; readonly create: CreateState };

/** The engine that stores the state, and the leadership that matches it. */
export interface ServerState {
  readonly engine: StateEngine;
  readonly leadership: Leadership & Startable;
  readonly peers?: StoragePeers;
}

export interface ServerStateDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** As in {@link StateOptions}, for the engine. */
  readonly logCommits?: number | undefined;
}

export type CreateState = (server: SingleServerOptions, deps: ServerStateDeps) => ServerState;

export function createState(options: StateOptions, server: SingleServerOptions, given: ServerStateDeps): ServerState {
  const deps = { ...given, logCommits: options.logCommits ?? given.logCommits };
  if (options.engine === 'other') return options.create(server, deps);
  if (options.engine === 'etcd') return createEtcdState({ ...options, ...server }, deps);
  const engine = options.engine === 'lmdb' ? new LmdbEngine(options, deps) : new MemoryEngine(deps);
  return { engine, leadership: new SingleServerLeadership(server, deps) };
}
