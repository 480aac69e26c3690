import type { VaultParts, VaultPartsDeps } from './vault-parts.js';

/** Loads the code for Vault when the agent starts. */
export class VaultLoader {
  readonly #deps: VaultPartsDeps;
  #parts: VaultParts | undefined;

  constructor(deps: VaultPartsDeps) {
    this.#deps = deps;
  }

  /** @throws an `Error` before {@link VaultLoader.load} has resolved */
  get parts(): VaultParts {
    if (this.#parts === undefined) throw new Error('the agent has not started yet');
    return this.#parts;
  }

  async load(): Promise<void> {
    const { createVaultParts } = await import('./vault-parts.js');
    this.#parts ??= createVaultParts(this.#deps);
  }
}
