/**
 * The region's shared state, and its leadership.
 * @packageDocumentation
 */
export type { Commit, Mutation, StateImage, StoredRow, TableImage, UnreadableRow } from './change/commit.js';
export { defineTable, prepareRow } from './table/table.js';
export type {
  PreparedRow,
  RowCodec,
  RowIndexes,
  Table,
  TableDefinition,
  TableIndex,
  Unindexed,
} from './table/table.js';
export type { RangeOptions } from './table/ordered-map.js';
export { BUILT_IN_TABLES } from './tables/built-in-tables.js';
export { EVALUATIONS } from './tables/evaluations.js';
export { JOB_VERSIONS, JOBS } from './tables/jobs.js';
export type { JobRow, VersionMarks } from './tables/jobs.js';
export type { SigningKey } from './tables/signing-keys.js';
export type {
  EngineFault,
  EngineLimits,
  EngineSink,
  StateEngine,
} from './engine/state-engine.js';
export { MemoryEngine } from './engine/memory/memory-engine.js';
export { LmdbEngine } from './engine/lmdb/lmdb-engine.js';
export type { LmdbEngineOptions } from './engine/lmdb/lmdb-engine.js';
export type { CreateState, ServerState, ServerStateDeps, StateOptions } from './engine/create-state.js';
export { createEtcdState } from './engine/etcd/create-etcd-state.js';
export type { EtcdState, EtcdStateDeps, EtcdStateOptions } from './engine/etcd/create-etcd-state.js';
export { Projection } from './store/projection.js';
export type { ProjectionListener } from './store/projection.js';
export type { StateTransaction } from './store/state-draft.js';
export { StateSnapshot } from './store/state-snapshot.js';
export type { StateReader } from './store/state-snapshot.js';
export { EngineStateStore } from './store/state-store.js';
export type { Indexed, StateStore, StateStoreDeps, StateStoreOptions } from './store/state-store.js';
export { inspectState, restoreState, saveState } from './snapshot/state-snapshots.js';
export type { SnapshotOptions, SnapshotSummary } from './snapshot/snapshot-summary.js';
export type { WaitOptions } from './store/watches.js';
export type { WatchTarget } from './store/watch-target.js';
export { compileFilter } from './query/filter.js';
export type { Filter } from './query/filter.js';
export { readList } from './query/list.js';
export type { ListOptions, ListOrder, ListPage, ListQuery } from './query/list.js';
export type { Leader, Leadership } from './leadership/leadership.js';
export type { StoragePeer, StoragePeers } from './leadership/storage-peers.js';
export { SingleServerLeadership } from './leadership/single-server-leadership.js';
export type { SingleServerOptions } from './leadership/single-server-leadership.js';
