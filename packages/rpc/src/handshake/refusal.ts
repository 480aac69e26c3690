import type { RefusalReason } from '../errors.js';

/** The reason why a handshake failed. The message is logged and sent to the peer, so it must not contain secrets. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly reason: RefusalReason;

  constructor(reason: RefusalReason, sentence: string, cause?: unknown) {
    super(sentence, cause === undefined ? undefined : { cause });
    this.reason = reason;
  }
}

/** Quotes a name announced by a peer, to prevent log injection. */
export const quote = (name: string): string => JSON.stringify(name);
