import type { Secret } from '@steppe/values';
import * as v from 'valibot';
import type { Allocation } from '../allocation/allocation.js';
import type { Job } from '../job/job.js';
import type { SignedIdentity } from '../job/task-identities.js';
import { count, fields, list, name, truncatedText, type Infer, type Schema } from '../schema/schema-parts.js';
import type { StoredVolume } from '../volume/stored-volume.js';
import type { NodeStatus, SchedulingEligibility } from './node-status.js';
import type { RegionHistory } from './region-history.js';

/** Far above the number of allocations or volumes of a node. */
export const MAX_NODE_ITEMS = 65_536;
const MAX_JWT_LENGTH = 16_384;

const waitMs: Schema<number> = v.pipe(v.number(), v.minValue(0));
/** Truncated, so that a node that needs no token is not refused for having a wrong one. */
const jwt = truncatedText(MAX_JWT_LENGTH);

/** The id of a client node, and the secret with which it proves its identity to servers. */
export interface NodeCredentials {
  readonly id: string;
  readonly secret: Secret;
}

/** Identifies the state that a reply comes from, so that a node can tell its region from empty or foreign servers. */
export interface RegionStamp {
  /** Created with the state, and kept by snapshots. */
  readonly id: string;
  /** Changes with every restore. Indexes are comparable only within one epoch. */
  readonly epoch: string;
  /** Index of the newest change to any allocation. */
  readonly index: number;
  /** Whether the node was restored from a snapshot that is too old to contain an `id`. */
  readonly isLegacyMember?: boolean;
  readonly history?: RegionHistory;
  /** The machine that has the node, if its agent has named one. */
  readonly machine?: string;
}

export const MACHINE_CLAIM = fields({
  /** Changes with each boot, and with each copy of the state directory. */
  id: name,
  /** For how long the servers have been holding the machine back. */
  waitedMs: waitMs,
  /** Whether they have heard another machine as the same node meanwhile. */
  isCopy: v.boolean(),
});
/** Comes with a registration, so that the servers can tell the machines that have a node's secret apart. */
export interface MachineClaim extends Infer<typeof MACHINE_CLAIM> {}

/** Reply to a registration or heartbeat. A node keeps its tasks under servers that are too old, which omit the optional fields. */
export interface HeartbeatReply {
  /** The next heartbeat is due within this time, milliseconds. */
  readonly heartbeatTtlMs: number;
  /** After a registration: within which time the first heartbeat should come. */
  readonly firstHeartbeatWithinMs?: number;
  /** Index of the write; 0 if nothing was written. */
  readonly index: number;
  /** The highest `allocModifyIndex` of the node's allocations; missing without any. */
  readonly allocIndex?: number;
  /** RPC addresses of the region's servers, `host:port`. */
  readonly servers: readonly string[];
  /** The outer addresses of those `servers` that have one; missing without any. */
  readonly outerServers?: Readonly<Record<string, string>>;
  /** The time by the majority of the servers, Unix milliseconds; missing if it is unknown. */
  readonly regionTimeMs?: number;
  /** Number of nodes in the region. */
  readonly nodeCount: number;
  /** The node's state as the servers see it. */
  readonly status?: NodeStatus;
  readonly schedulingEligibility?: SchedulingEligibility;
  readonly region?: RegionStamp;
  /** A new identity for the node, a JWT; only if the node has described its own, and that is due for renewal. */
  readonly identity?: string;
}

export const HELD_IDENTITY = fields({
  /** The root key that signed it; empty if the node has none, or asks for a new one. */
  keyId: name,
  /** Unix milliseconds. */
  issuedAtMs: count,
  expiresAtMs: count,
});
/** Describes the identity that a node has, so that the servers can renew it in time. It proves nothing. */
export interface HeldIdentity extends Infer<typeof HELD_IDENTITY> {}

export const NODE_INTRODUCTION = fields({
  token: v.exactOptional(jwt),
  /** The last identity that the node got. */
  identity: v.exactOptional(jwt),
});
/** What a node shows to servers that may not know it. Both are JWTs. */
export interface NodeIntroduction extends Infer<typeof NODE_INTRODUCTION> {}

export const ALLOCATIONS_QUERY = fields({
  /** The index of the last answer; 0 for an answer at once. */
  minIndex: count,
  maxWaitMs: waitMs,
  /** The number of allocations in the last answer, because those deleted since then have no index. */
  count: v.exactOptional(count),
  /** The epoch that `minIndex` belongs to. A server with another one answers at once. */
  epoch: v.exactOptional(name),
  /** That of the last answer, or empty. The query then also ends when the node's host volumes change. */
  volumeStamp: v.exactOptional(name),
  /** Asks for the changed allocations in the same answer, which saves a call. */
  withChanged: v.exactOptional(v.boolean()),
  /** Whether tasks that have no use for a token in their job get none, which saves an RSA signature for each. */
  onlyDeclaredTokens: v.exactOptional(v.boolean()),
});
/** A node's request for {@link AllocationIndexes}, which waits for a change. */
export interface AllocationsQuery extends Infer<typeof ALLOCATIONS_QUERY> {}

/** The ids of a node's allocations, each with its `allocModifyIndex`. */
export interface AllocationIndexes {
  readonly index: number;
  readonly allocs: Readonly<Record<string, number>>;
  readonly region?: RegionStamp;
  /** Allocations that were deleted after the query's `minIndex`. Only these lose their data. */
  readonly deleted?: readonly string[];
  /** Allocations that are newer than the query's `minIndex`; any of them may be missing. */
  readonly changed?: readonly AssignedAllocation[];
  /** Changes with the node's host volumes. Only if the query has one. */
  readonly volumeStamp?: string;
  /** Set if the ingress belongs on the node, with or without an allocation. @internal */
  readonly hasIngress?: true;
}

/** An allocation as sent to its node, with the job version it belongs to. */
export interface AssignedAllocation {
  readonly allocation: Allocation;
  readonly job: Job;
  /** Newly signed tokens of its tasks. */
  readonly identities: readonly SignedIdentity[];
}

export const IDENTITY_QUERY = fields({
  allocId: name,
  names: list(fields({ task: v.string(), identity: name }), MAX_NODE_ITEMS),
  /** Oldest state that may answer. */
  minIndex: count,
});
/** Selects the identities of an allocation to sign again. */
export interface IdentityQuery extends Infer<typeof IDENTITY_QUERY> {}

export const PREDECESSORS_QUERY = fields({
  /** Minimum state index of the response. */
  minIndex: count,
  allocId: name,
  /** How long to wait for all of them to end, in milliseconds. */
  maxWaitMs: waitMs,
});
/** A query for the predecessors of an allocation. */
export interface PredecessorsQuery extends Infer<typeof PREDECESSORS_QUERY> {}

export const DISK_QUERY = fields({
  /** Minimum state index of the response. */
  minIndex: count,
  /** The allocation that receives the data. */
  allocId: name,
  predecessorId: name,
});
/** A request for the ephemeral disk of a predecessor on another node. */
export interface DiskQuery extends Infer<typeof DISK_QUERY> {}

export const VOLUMES_QUERY = fields({
  /** The index of the last response; 0 returns immediately. */
  minIndex: count,
  maxWaitMs: waitMs,
});
/** A node's blocking query for its volumes. */
export interface VolumesQuery extends Infer<typeof VOLUMES_QUERY> {}

export interface NodeVolumes {
  readonly index: number;
  readonly volumes: readonly StoredVolume[];
}
