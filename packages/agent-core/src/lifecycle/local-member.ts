import type { Member, Secret } from '@steppe/domain';

/** This server in the gossip pool. Client agents have none. */
export interface LocalMember {
  local(): Member;
  /** The current gossip keys, the primary one first. */
  localKeys(): readonly Secret[];
  leave(): Promise<void>;
}
