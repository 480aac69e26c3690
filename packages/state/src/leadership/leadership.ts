/** The leader of the region. */
export interface Leader {
  /** Server UUID. */
  readonly id: string;
  /** `ip:port` of the leader's RPC listener; IPv6 in brackets. */
  readonly rpcAddress: string;
}

/** An agent's view of the region's leadership. */
export interface Leadership {
  /** Whether this server leads. */
  readonly isLeader: boolean;
  /** The leader, `undefined` while none is known. */
  leader(): Leader | undefined;
  /** RPC addresses of the servers that share the region's state, this one included. */
  peers(): readonly string[];
  /** Increases each time leadership is gained anywhere in the region. */
  readonly term: number;
  /**
   * Calls `listener` with true when this server gains leadership, and with false when it loses it or when the known
   * leader changes. Returns a function that removes the listener.
   */
  onDidChange(listener: (isLeader: boolean) => void): () => void;
  /**
   * Transfers leadership to another server, if this one leads. Absent if no other server can lead.
   * @param serverId - default: any other server
   */
  readonly transfer?: ((serverId?: string) => Promise<void>) | undefined;
}
