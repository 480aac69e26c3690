import type { Secret } from '@steppe/values';
import type { Allocation, ClientStatus, NetworkStatus } from '../allocation/allocation.js';
import type { TaskState } from '../allocation/task-state.js';
import type { Job } from '../job/job.js';
import type { SignedIdentity } from '../job/task-identities.js';
import type { ReportedService } from '../service/service-registration.js';
import type { NodeStatus, SchedulingEligibility } from './node.js';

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
}

/** Reply to a registration or heartbeat. */
export interface HeartbeatReply {
  /** The next heartbeat is due within this time, milliseconds. */
  readonly heartbeatTtlMs: number;
  /** After a registration: within which time the first heartbeat should come; missing in replies of earlier versions. */
  readonly firstHeartbeatWithinMs?: number;
  /** Index of the write; 0 if nothing was written. */
  readonly index: number;
  /** RPC addresses of the region's servers, `host:port`. */
  readonly servers: readonly string[];
  /** The time by the majority of the servers, Unix milliseconds; missing if it is unknown, and in replies of earlier versions. */
  readonly regionTimeMs?: number;
  /** Number of nodes in the region. */
  readonly nodeCount: number;
  /** The node's state as the servers see it; missing in replies of earlier versions. */
  readonly status?: NodeStatus;
  readonly schedulingEligibility?: SchedulingEligibility;
  /** Missing in replies of earlier versions. */
  readonly region?: RegionStamp;
  /** A new identity for the node, a JWT; only if the node has described its own, and that is due for renewal. */
  readonly identity?: string;
}

/** Describes the identity that a node has, so that the servers can renew it in time. It proves nothing. */
export interface HeldIdentity {
  /** The root key that signed it; empty if the node has none, or asks for a new one. */
  readonly keyId: string;
  /** Unix milliseconds. */
  readonly issuedAtMs: number;
  readonly expiresAtMs: number;
}

/** What a node shows to servers that may not know it. Both are JWTs. */
export interface NodeIntroduction {
  readonly token?: string;
  /** The last identity that the node got. */
  readonly identity?: string;
}

/** A node's request for {@link AllocationIndexes}, which waits for a change. */
export interface AllocationsQuery {
  /** The index of the last answer; 0 for an answer at once. */
  readonly minIndex: number;
  readonly maxWaitMs: number;
  /** The number of allocations in the last answer, because those deleted since then have no index. */
  readonly count?: number;
  /** The epoch that `minIndex` belongs to. A server with another one answers at once. */
  readonly epoch?: string;
  /** Asks for the changed allocations in the same answer, which saves a call. */
  readonly withChanged?: boolean;
  /** Whether tasks that have no use for a token in their job get none, which saves an RSA signature for each. */
  readonly onlyDeclaredTokens?: boolean;
}

/** The ids of a node's allocations, each with its `allocModifyIndex`. */
export interface AllocationIndexes {
  readonly index: number;
  readonly allocs: Readonly<Record<string, number>>;
  /** Missing in replies of earlier versions. */
  readonly region?: RegionStamp;
  /** Allocations that are newer than the query's `minIndex`; any of them may be missing. */
  readonly changed?: readonly AssignedAllocation[];
}

/** An allocation as sent to its node, with the job version it belongs to. */
export interface AssignedAllocation {
  readonly allocation: Allocation;
  readonly job: Job;
  /** Newly signed tokens of its tasks. */
  readonly identities: readonly SignedIdentity[];
}

/** Selects the identities of an allocation to sign again. */
export interface IdentityQuery {
  readonly allocId: string;
  readonly names: readonly Omit<SignedIdentity, 'token'>[];
  /** Oldest state that may answer. */
  readonly minIndex: number;
}

/** What a node has decided about the health of an allocation. */
interface ReportedHealth {
  readonly isHealthy: boolean;
  readonly atMs: number;
  /** The deployment for which it was decided, because each asks anew. Earlier versions of Steppe do not send it. */
  readonly deploymentId?: string;
}

/** Status of an allocation, as reported by its node. */
export interface AllocReport {
  readonly id: string;
  readonly clientStatus: ClientStatus;
  readonly clientDescription: string;
  readonly taskStates: Readonly<Record<string, TaskState>>;
  /** Missing if the group uses the node's network. */
  readonly networkStatus?: NetworkStatus;
  /** Whether the allocation is healthy; missing until its node has decided. */
  readonly health?: ReportedHealth;
  /** All services that the allocation offers now. Missing if it never offered any. */
  readonly services?: readonly ReportedService[];
}
