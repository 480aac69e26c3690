/** Finds the servers of a node that knows none, or none that works. */
export interface ServerFinder {
  /**
   * Yields groups of `host:port`, the nearest first. The node asks for the next group only if no server has answered a
   * ping. The addresses are hints: a server must authenticate itself like a configured one.
   */
  find(lifetime: { readonly signal: AbortSignal }): AsyncIterable<readonly string[]>;
}
