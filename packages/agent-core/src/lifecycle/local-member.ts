import type { Member } from '@steppe/domain';
import type { Secret } from '@steppe/values';

/** This server in the gossip pool. Client agents have none. */
export interface LocalMember {
  local(): Member;
  /** The current gossip keys, the primary one first. */
  localKeys(): readonly Secret[];
  leave(): Promise<void>;
}
