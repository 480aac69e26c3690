import type { CsiClaimReply } from '@steppe/domain/csi/internal';
import type { SlotReply } from '@steppe/domain/internal';
import type { StateSnapshot } from '@steppe/state';
import type { StorageSystem } from './csi/storage-system.js';
import type { Server } from './server.js';
import type { RegionTime } from './time.js';

export interface Claim {
  /** The node that has asked. */
  readonly nodeId: string;
  readonly allocId: string;
  readonly reply: CsiClaimReply;
  readonly waitedMs: number;
}

/** `turn` tells the order of requests that come in the same millisecond. */
export type QueuedReply = Extract<SlotReply, { status: 'queued' }> & { readonly turn: number };

/** The region as a node sees it. */
export interface Network {
  readonly time: RegionTime;
  readonly state: StateSnapshot;
  readonly storage: StorageSystem;
  /** `undefined` during an outage of the servers. */
  readonly leader: Server | undefined;
  /** Calls the leader. @returns `undefined` if it dies first */
  call<T>(call: (server: Server) => Promise<T>): Promise<T | undefined>;
  /** Reports a change of mounts or of the storage system. */
  didUseStorage(event: string): void;
  /** A node reads its allocations. */
  didSync(nodeId: string): void;
  didClaim(claim: Claim): void;
  /** An allocation has been told to wait for a restart slot. */
  didQueue(allocId: string, reply: QueuedReply): void;
  /** A random delay of up to `maxMs`. */
  delayMs(maxMs: number): number;
}
