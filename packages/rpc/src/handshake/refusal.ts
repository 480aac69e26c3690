import type { RefusalReason } from '../errors.js';

/** The reason why a handshake failed. The message is logged and sent to the peer, so it must not contain secrets. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly reason: RefusalReason;
  /** The message from the peer's point of view. */
  readonly toPeer: string;

  constructor(reason: RefusalReason, sentence: string, { toPeer = sentence }: { readonly toPeer?: string } = {}) {
    super(sentence);
    this.reason = reason;
    this.toPeer = toPeer;
  }
}

export const HTTP_ON_RPC = 'it sent an HTTP request to the RPC port; it must use the HTTP port, 4646 by default';
export const RPC_ON_HTTP = 'it is an HTTP port; the address must name the RPC port of a server, 4647 by default';

/** Quotes a name announced by a peer, to prevent log injection. */
export const quote = (name: string): string => JSON.stringify(name);
