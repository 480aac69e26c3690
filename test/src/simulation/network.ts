import type { CsiClaimReply } from '@steppe/domain/csi/internal';
import type { StateSnapshot } from '@steppe/state';
import type { StorageSystem } from './csi/storage-system.js';
import type { Server } from './server.js';
import type { RegionTime } from './time.js';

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
  didClaim(allocId: string, reply: CsiClaimReply, waitedMs: number): void;
  /** An allocation has been told to wait for a restart slot. */
  didQueue(allocId: string): void;
  /** A random delay of up to `maxMs`. */
  delayMs(maxMs: number): number;
}
