/** The Vault token of one task. */
export interface VaultSession {
  /**
   * Waits for the task's token, which a restarted agent has without asking Vault. Rejects when the signal is aborted.
   * @returns `undefined` at once for a task without a `vault` block
   */
  token(signal: AbortSignal): Promise<string | undefined>;
  /** Calls the listener whenever a login replaces the token, whose leases Vault revokes, until the signal is aborted. */
  onReplaced(listener: () => void, signal: AbortSignal): void;
}

/** The sessions of a node's tasks. */
export interface VaultSessions {
  of(allocationId: string, task: string): VaultSession;
}
