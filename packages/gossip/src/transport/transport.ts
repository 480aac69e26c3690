/** The address of a node, for both datagrams and streams. */
export interface GossipAddress {
  /** IP address, without brackets. */
  readonly host: string;
  readonly port: number;
}

/**
 * One end of a stream. It uses callbacks so that a simulated network can be synchronous. The receiver of a stream sets
 * `onData` and `onClose` before it returns to the transport, and nothing is delivered earlier.
 */
export interface GossipStream {
  readonly remote: GossipAddress;
  /** Called with each received chunk. */
  onData: (chunk: Uint8Array) => void;
  /** Called once when either side has closed or aborted the stream. `error` is the reason for an abort. */
  onClose: (error?: Error) => void;
  write(bytes: Uint8Array): void;
  /** Sends all written data, then closes the stream. Idempotent. */
  end(): void;
  /** Closes the stream immediately. Idempotent. */
  destroy(): void;
}

export interface TransportHandlers {
  /** Called for each datagram. `bytes` belongs to the handler. */
  onPacket(bytes: Uint8Array, from: GossipAddress): void;
  /** Called when a peer has opened a stream. */
  onStream(stream: GossipStream): void;
}

/**
 * The network as seen by the protocol: unreliable datagrams and reliable streams on one port. `NetTransport` uses UDP
 * and TCP, `SimNetwork` (`@steppe/gossip/simulation`) is simulated.
 */
export interface Transport {
  /** Binds the address. @throws GOSSIP_LISTEN_FAILED with the protocol and the address */
  start(handlers: TransportHandlers): Promise<void>;
  /** The bound address with the actual port; available after `start`. */
  readonly bound: GossipAddress;
  /** Sends one datagram from the bound port. If it cannot be sent immediately, it is lost and `onError` is called. */
  send(bytes: Uint8Array, to: GossipAddress, onError?: (error: Error) => void): void;
  /**
   * Opens a stream. Exactly one of `onOpen` and `onError` is called, never before this method returns.
   * @returns a function that cancels the attempt, after which no callback is called
   */
  dial(
    to: GossipAddress,
    options: { readonly timeoutMs: number },
    callbacks: { onOpen(stream: GossipStream): void; onError(error: Error): void },
  ): () => void;
  /** Closes the listeners and all streams. */
  stop(): Promise<void>;
}
