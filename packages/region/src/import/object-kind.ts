import type { AclResource, TokenLimits } from '@steppe/acl';
import type { RowIndexes, StateReader, StateTransaction, Table } from '@steppe/state';

/** The settings of a server that decide whether an object is valid. */
export interface ImportContext {
  readonly limits: TokenLimits;
  readonly resources: readonly AclResource[];
  readonly nowNs: bigint;
}

/** How an object would be written. */
export interface PreparedObject {
  /** Whether the region has the same object already. */
  readonly isSame: boolean;
  readonly omissions?: readonly string[];
  write(tx: StateTransaction): void;
}

/** An object of the source that is stored in one row. */
export interface SourceObject {
  /** The key of its row. */
  readonly key: string;
  /** Changes whenever the source changes the object. It is stored as a plain digest, so it must have no secrets. */
  readonly revision: string;
  /** Whether it has secrets that can change without a new revision. */
  readonly hasUnversionedSecrets?: boolean;
  /** Whether the authoritative region owns it. */
  readonly isShared?: boolean;
  /** @throws if the object is not valid in this region */
  prepare(reader: StateReader, context: ImportContext): PreparedObject;
}

/** A kind of object besides jobs. */
export interface ObjectKind {
  readonly table: Table;
  readonly needsAcls?: boolean;
  /** @param json - as Nomad's API returns the object. @throws FIELD_INVALID, WIRE_INVALID */
  decode(json: unknown): SourceObject;
  /** The index of a user's last write to a row; `undefined` if no user has written it. Default: its modify index. */
  userIndex?(reader: StateReader, key: string): number | undefined;
}

export const NO_INDEXES: RowIndexes = { createIndex: 0, modifyIndex: 0 };
