import type { Fault } from './faults.js';
import type { ChaosRegion, Member } from './region.js';

/** Where the servers of a region store their state, and what can happen to it. */
export interface RegionStorage {
  readonly servers: number;
  /** Matches the path of a server's database in its data directory; absent if it has none. */
  readonly database?: RegExp;
  /** Size of a server's disk. */
  readonly diskMb: number;
  start(): Promise<void>;
  /** Configuration of a server. */
  settings(server: Member): Promise<{ readonly server: string; readonly config?: string }>;
  /** Functions that inject a fault each, for a server or one that they choose. */
  faults(region: ChaosRegion, server: Member): readonly (() => Promise<Fault>)[];
  /** Kills all servers and deletes their data; absent if the servers do not own it. */
  wipe?(region: ChaosRegion): Promise<void>;
  /** @throws an `Error` unless the storage of all servers works */
  expectWhole(region: ChaosRegion): Promise<void>;
  stop(): Promise<void>;
}
