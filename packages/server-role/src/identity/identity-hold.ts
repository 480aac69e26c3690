import { Deferred } from '@steppe/runtime';

/** Keeps a server out of gossip, etcd and elections until it is clear that no other machine runs with its identity. */
export class IdentityHold {
  #released: Deferred<void> | undefined;
  #reason: string | undefined;
  #isFinal = false;

  /** Resolves when the server may take part; `undefined` if it already may. */
  get pending(): Promise<void> | undefined {
    return this.#released?.promise;
  }

  /** Why the server is held back. It is set while the server is known to be a copy, or to have been removed. */
  get reason(): string | undefined {
    return this.#reason;
  }

  get isFinal(): boolean {
    return this.#isFinal;
  }

  /** Holds the server back, so that it cannot be released again. */
  holdPermanently(reason: string): void {
    this.hold(reason);
    this.#isFinal = true;
  }

  /** @param reason - absent while the check is under way */
  hold(reason?: string): void {
    if (this.#isFinal) return;
    this.#released ??= new Deferred();
    this.#reason = reason;
  }

  release(): void {
    if (this.#isFinal) return;
    this.#released?.resolve();
    this.#released = undefined;
    this.#reason = undefined;
  }
}
