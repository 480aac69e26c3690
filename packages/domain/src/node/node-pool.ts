import {
  duration,
  flag,
  integer,
  object,
  optional,
  text,
  textMap,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';

const SCHEDULER_WIRE = wireSchema('NodePoolSchedulerConfiguration', {
  /** Empty for the region's setting. */
  algorithm: text('SchedulerAlgorithm'),
  /** `undefined` for the region's setting. */
  memoryOversubscription: optional(flag('MemoryOversubscriptionEnabled')),
});

const DURATION = duration('NodeIdentityTTL', 24 * 60 * 60 * 1_000);
/** Nomad's Go client sends an empty text for the default. */
const IDENTITY_TTL: typeof DURATION = {
  ...DURATION,
  decode: (value, path) => (value === '' ? DURATION.absent : DURATION.decode(value, path)),
};

/** A group of nodes that is separate from others. */
export const NODE_POOL_WIRE = wireSchema('NodePool', {
  name: text('Name'),
  description: text('Description'),
  meta: textMap('Meta'),
  /** Lifetime of the identities of its nodes; 0 for the default. */
  nodeIdentityTtlMs: IDENTITY_TTL,
  /** Scheduler settings that differ on these nodes. */
  schedulerConfiguration: object('SchedulerConfiguration', SCHEDULER_WIRE),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});
export type NodePool = WireOf<typeof NODE_POOL_WIRE>;

/** Pool for nodes and jobs that do not specify one. */
export const DEFAULT_NODE_POOL = 'default';
/** Stands for all pools. Jobs may specify it, nodes may not. */
export const ALL_NODE_POOL = 'all';
/** These pools always exist and cannot be changed. */
export const BUILT_IN_NODE_POOLS: readonly string[] = [ALL_NODE_POOL, DEFAULT_NODE_POOL];
