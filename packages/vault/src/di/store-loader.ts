import type { SecretStore, StoredSecret, StoreRequest, StoreTask } from '@steppe/extension/internal';
import type { VaultStoreDeps } from '../secrets/vault-store.js';

/** Loads the code for secrets when the agent starts. */
export class StoreLoader implements SecretStore {
  readonly #deps: VaultStoreDeps;
  #store: SecretStore | undefined;

  constructor(deps: VaultStoreDeps) {
    this.#deps = deps;
  }

  /** @throws an `Error` before {@link StoreLoader.load} has resolved */
  open(request: StoreRequest, task: StoreTask): StoredSecret {
    if (this.#store === undefined) throw new Error('the agent has not started yet');
    return this.#store.open(request, task);
  }

  async load(): Promise<void> {
    const { createVaultStore } = await import('../secrets/vault-store.js');
    this.#store ??= createVaultStore(this.#deps);
  }
}
