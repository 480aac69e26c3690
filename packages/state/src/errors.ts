import { SteppeError } from '@steppe/values';

/** Error codes of this package. */
export type StateErrorDetail =
  /** A write on a server that does not lead. Nothing was written. Message: `No cluster leader`. */
  | { readonly code: 'STATE_NOT_LEADER' }
  /** This server lost leadership without noticing, and the write was fenced off. Nothing was written. */
  | { readonly code: 'STATE_DEPOSED' }
  /** The engine did not respond in time: the write may or may not have happened. Read before writing again. */
  | { readonly code: 'STATE_OUTCOME_UNKNOWN' }
  /**
   * The write conflicted with another one and was not made. The store retries, and reports this only if the conflicts
   * persist.
   */
  | { readonly code: 'STATE_CONFLICT' }
  /** A transaction exceeds what the engine commits at once. Message names the limit. Nothing was written. */
  | {
      readonly code: 'STATE_TRANSACTION_TOO_LARGE';
      readonly size: number;
      readonly limit: number;
      readonly unit: 'mutations' | 'bytes';
    }
  /** Two rows of one table would have the same value in a unique index. Nothing was written. */
  | { readonly code: 'STATE_UNIQUE_VIOLATION'; readonly table: string; readonly index: string; readonly value: string }
  /** A row's key is empty, contains a NUL character, or is too long for the engines. */
  | { readonly code: 'STATE_KEY_INVALID'; readonly table: string }
  /** A stored row cannot be decoded by its table's codec. */
  | { readonly code: 'STATE_ROW_INVALID'; readonly table: string; readonly key: string }
  /** A transaction, read or watch before the store was opened or after it was closed. */
  | { readonly code: 'STATE_CLOSED' }
  /** The storage was written by a newer version, or not by Steppe. Message gives the location and what to do. */
  | { readonly code: 'STATE_FORMAT_UNSUPPORTED'; readonly found: string; readonly place: string }
  /** The storage failed to read or write. Message: the storage's own. */
  | { readonly code: 'STATE_STORAGE_FAILED' }
  /**
   * The engine's servers cannot be reached, or refuse the connection, or its native module is not installed. Message names
   * the addresses or the module, and the last cause.
   */
  | { readonly code: 'STATE_ENGINE_UNAVAILABLE' }
  /** A server cannot be removed from the storage, or cannot join it. Message: the reason. Nothing was changed. */
  | { readonly code: 'STATE_PEER_NEEDED' }
  /** Leadership was not transferred to the target. Message: the reason, and the current leader. */
  | { readonly code: 'STATE_TRANSFER_FAILED' }
  /** A snapshot is corrupt, truncated, or of an unknown version. Nothing was changed. */
  | { readonly code: 'STATE_SNAPSHOT_INVALID'; readonly reason: string }
  /** A filter expression is invalid. Message names line and column. */
  | { readonly code: 'FILTER_INVALID'; readonly position: number }
  /** A filter expression does not fit the rows it is applied to, for example because of an unknown field. */
  | { readonly code: 'FILTER_NOT_APPLICABLE'; readonly selector: string }
  /** A page token does not belong to this list. */
  | { readonly code: 'PAGE_TOKEN_INVALID' };

export type StateError = SteppeError<StateErrorDetail>;

export function stateError(detail: StateErrorDetail, message: string, cause?: unknown): StateError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}
