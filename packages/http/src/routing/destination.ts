/** The destination of a request. */
export type Destination =
  /** This agent handles the request, as the server or client node that was requested. */
  | { readonly kind: 'here'; readonly agentId: string }
  /** A server, by its RPC address. */
  | {
      readonly kind: 'server';
      readonly address: string;
      readonly region: string;
      /**
       * Returns the next destination if the request could not be sent; absent if there is none.
       * @throws the failure, or a more specific error, if no destination is left
       */
      readonly instead?: (failure: unknown, signal: AbortSignal) => Promise<Destination>;
    }
  /** A client node connected to this server. */
  | { readonly kind: 'node'; readonly nodeId: string }
  /** One of the servers that this client agent knows. */
  | { readonly kind: 'known-server' };
