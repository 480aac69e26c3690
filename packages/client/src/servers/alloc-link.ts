import type {
  AllocationIndexes,
  AllocationsQuery,
  AllocReport,
  AssignedAllocation,
  IdentityQuery,
  NodeCredentials,
  SignedIdentity,
} from '@steppe/domain';
import type { AddressChanges } from '@steppe/domain/internal';
import type { DiskLink } from './disk-link.js';
import type { ServerCallOptions } from './server-link.js';
import type { SlotLink } from './slot-link.js';

/**
 * Port: allocation calls from a node to servers, provided by the application. As with {@link ServerLink}, every call must
 * settle, and error messages are the server's own.
 */
export interface AllocLink {
  /** Without it, allocations neither wait for predecessors on other nodes nor get their ephemeral disks. */
  readonly disks: DiskLink | undefined;
  /** Without it, restarts for changed templates and tokens do not wait for other allocations. */
  readonly restartSlots: SlotLink | undefined;
  /** A blocking query for the addresses of the region's machines. */
  readonly addresses: (
    server: string,
    node: NodeCredentials,
    version: string,
    options: ServerCallOptions,
  ) => Promise<AddressChanges>;
  /**
   * Returns the `allocModifyIndex` of every allocation of the node. Blocks until one is newer than `minIndex`, one was
   * deleted, or `maxWaitMs` has passed. With `minIndex` 0 the leader answers at once.
   */
  clientAllocs(
    server: string,
    node: NodeCredentials,
    query: AllocationsQuery,
    options: ServerCallOptions,
  ): Promise<AllocationIndexes>;
  /** Returns the requested allocations that exist and belong to the node, from a state of at least `minIndex`. */
  allocations(
    server: string,
    node: NodeCredentials,
    query: { readonly ids: readonly string[]; readonly minIndex: number; readonly onlyDeclaredTokens?: boolean },
    options: ServerCallOptions,
  ): Promise<readonly AssignedAllocation[]>;
  /**
   * Signs new tokens for the named identities that exist in the allocation, from a state of at least `minIndex`.
   * Rejects if the allocation belongs to another node or has ended.
   */
  signIdentities(
    server: string,
    node: NodeCredentials,
    query: IdentityQuery,
    options: ServerCallOptions,
  ): Promise<readonly SignedIdentity[]>;
  /** Reports the status of allocations. @param options - `epoch`: servers with another one reject the call */
  updateAllocs(
    server: string,
    node: NodeCredentials,
    reports: readonly AllocReport[],
    options: ServerCallOptions & { readonly epoch?: string },
  ): Promise<void>;
}
