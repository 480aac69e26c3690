import type { Secret } from '@steppe/values';
import type { Member } from '@steppe/values/internal';
import type { KeyOperations } from '../keyring/key-operations.js';
import type { SuspicionRecord } from '../memberlist/suspicion.js';

export interface JoinResult {
  /** Number of successful contacts. An address given twice counts twice. */
  readonly joined: number;
  /** One sentence for each failed address. */
  readonly errors: readonly string[];
}

/** The gossip pool as seen by one agent, with the operations that agent can perform. */
export interface Membership {
  /** This agent's own member. */
  local(): Member;
  /** All members, including this one. Returns the same frozen array until something changes. */
  members(): readonly Member[];
  /** Members that have left and are no longer listed, for a day after their removal or until they return. */
  pruned(): readonly Member[];
  /**
   * Joins the pools at the given addresses: `ip`, `ip:port`, `[ipv6]:port`, a name with an optional port, or any of
   * these after `nodename/`. Never rejects because an address fails.
   */
  join(addresses: readonly string[], options: { readonly signal: AbortSignal }): Promise<JoinResult>;
  /**
   * Marks a failed member as left, and removes it with `prune`. Has no effect on an unknown name; this member refutes
   * its own departure. Rejects with MEMBER_NOT_PRUNABLE for a member that is neither failed nor left.
   */
  forceLeave(name: string, options: { readonly prune: boolean }): Promise<void>;
  /** Announces this agent's departure. Its status changes to leaving and then left. */
  leave(): Promise<void>;
  keyring(): KeyOperations;
  /** This agent's keys, the primary key first. Empty while encryption is off. */
  localKeys(): readonly Secret[];
  /** Estimated round trip to a member in milliseconds; `undefined` until both have been probed. 0 for this member. */
  rttMs(name: string): number | undefined;
  /** Recent suspicions of a member, oldest first: the accusers, times and outcomes. */
  suspicions(name: string): readonly SuspicionRecord[];
  /** Statistics with the same names as in serf. Every value is a string. */
  stats(): Readonly<Record<string, string>>;
  /** Calls `listener` after every change of the member list. Returns a function that unsubscribes it. */
  onDidChange(listener: () => void): () => void;
}
