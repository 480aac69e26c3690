/** A wire string: the RPC handshake of released agents has no code for it, so it must never change. */
export const EVICTION_REFUSAL =
  'the node ID or the certificate is that of an evicted machine, which can only return as a new node with a new key';

export const isEvictionRefusal = (text: string): boolean => text.includes(EVICTION_REFUSAL);
