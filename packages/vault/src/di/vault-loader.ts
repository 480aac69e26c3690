import type { VaultParts, VaultPartsDeps } from './vault-parts.js';

/** Loads the code for Vault when the agent starts. */
export class VaultLoader {
  readonly #deps: VaultPartsDeps;
  #parts: VaultParts | undefined;
  #loaded: Promise<void> | undefined;

  constructor(deps: VaultPartsDeps) {
    this.#deps = deps;
  }

  /** @throws an `Error` before {@link VaultLoader.load} has resolved */
  get parts(): VaultParts {
    if (this.#parts === undefined) throw new Error('the agent has not started yet');
    return this.#parts;
  }

  load(): Promise<void> {
    this.#loaded ??= this.#import();
    return this.#loaded;
  }

  async #import(): Promise<void> {
    const { createVaultParts } = await import('./vault-parts.js');
    this.#parts = createVaultParts(this.#deps);
  }
}
