import type { CatchUp } from '@steppe/extension/internal';

/** The Vault token of one task. */
export interface VaultSession {
  /**
   * Waits for the task's token, which a restarted agent has without asking Vault. Rejects when the signal is aborted.
   * @returns `undefined` at once for a task without a `vault` block
   */
  token(signal: AbortSignal): Promise<string | undefined>;
  /** Calls the listener whenever a login replaces the token, whose leases Vault revokes, until the signal is aborted. */
  onReplaced(listener: () => void, signal: AbortSignal): void;
  /** The token now; `undefined` if there is none, or Vault has rejected it. */
  current(): string | undefined;
  /** Vault has denied a request, so the token may have been revoked. Has it checked soon, at a limited rate. */
  doubt(): void;
  /**
   * If the token is not renewed and ends within this time, a login replaces it shortly before its end, unless the task
   * has `allow_token_expiration`.
   * @returns the milliseconds that such a token has left; 0 for any other
   */
  replaceIfEnding(withinMs: number): number;
  /** Makes the `change_signal` of a new token wait a limited time for `catchUp`, until the signal is aborted. */
  runBeforeSignal(catchUp: CatchUp, signal: AbortSignal): void;
}

/** The sessions of a node's tasks. */
export interface VaultSessions {
  of(allocationId: string, task: string): VaultSession;
}
