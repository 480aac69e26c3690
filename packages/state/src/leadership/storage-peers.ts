import { stateError, type StateError } from '../errors.js';

/** A server that holds a replica of the region's state. */
export interface StoragePeer {
  /** Server UUID. */
  readonly serverId: string;
  /** Whether it counts towards the quorum. New servers are learners until they have caught up. */
  readonly isVoter: boolean;
  /** Its member name and RPC address when this server last saw it alive. */
  readonly lastSeen?: { readonly name: string; readonly address: string };
}

/** The servers that replicate the region's state. Absent if the storage is external. */
export interface StoragePeers {
  /** Includes servers that are down. */
  list(): Promise<readonly StoragePeer[]>;
  /**
   * Removes a server from the storage. One that is alive is added again later.
   * @throws STATE_PEER_NEEDED if the others would lose quorum
   */
  remove(serverId: string): Promise<void>;
}

/** @param reason - a lower-case clause for the message */
export const storagePeerNeeded = (reason: string): StateError => stateError({ code: 'STATE_PEER_NEEDED' }, reason);
