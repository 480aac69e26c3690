import { Deferred } from '@steppe/runtime';

/** Keeps a server out of gossip, etcd and elections until it is clear that no other machine runs with its identity. */
export class IdentityHold {
  #released: Deferred<void> | undefined;
  #reason: string | undefined;

  /** Resolves when the server may take part; `undefined` if it already may. */
  get pending(): Promise<void> | undefined {
    return this.#released?.promise;
  }

  /** Set while the server is known to be a copy. */
  get reason(): string | undefined {
    return this.#reason;
  }

  /** @param reason - absent while the check is under way */
  hold(reason?: string): void {
    this.#released ??= new Deferred();
    this.#reason = reason;
  }

  release(): void {
    this.#released?.resolve();
    this.#released = undefined;
    this.#reason = undefined;
  }
}
