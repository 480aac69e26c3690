/** A node's relation to the state of its region. */
export interface NodeRegion {
  /** Why the node does not follow its servers; `undefined` if it does. */
  readonly mismatch: string | undefined;
  /** Epoch of the state that the node follows; empty if unknown. */
  readonly epoch: string;
  /** The last commit of that state that the node has seen; empty if unknown. */
  readonly position?: string;
  /** Follows the current servers although they do not match. @returns whether there was a mismatch */
  accept(): Promise<boolean>;
  /** Calls `listener` when the node follows a state that has been replaced. Returns a function that removes it. */
  onDidRestore(listener: () => void): () => void;
}
