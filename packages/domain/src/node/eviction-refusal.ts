/** A refused RPC handshake has no error code, so agents and commands recognize this text. */
export const EVICTION_REFUSAL =
  'the node ID or the certificate is that of an evicted machine, which can only return as a new node with a new key';
