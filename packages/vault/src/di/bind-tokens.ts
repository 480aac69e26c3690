import { AllocationHook, Fingerprinter } from '@steppe/client/di';
import { vaultSettings } from '@steppe/config/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, Metrics, namedLogger, provide, Random, Startable, token } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { VaultHook } from '../tokens/vault-hook.js';
import { VaultApi, VaultSessions } from './tokens.js';
import type { VaultParts, VaultPartsDeps } from './vault-parts.js';

/** Loads the code for Vault when the agent starts. */
class VaultLoader {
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

/** `undefined` if Vault is not enabled. */
export const TokensLoader = token<VaultLoader | undefined>('@steppe/vault/Loader');

/** Binds the connection to Vault, its fingerprint, and the tokens of tasks. */
export function bindTokens(bind: Bind): void {
  provide(
    bind(TokensLoader),
    { config: AgentConfig, clock: Clock, random: Random, metrics: Metrics, logger: namedLogger('vault') },
    ({ config, ...deps }) => {
      const settings = vaultSettings(config);
      return settings && new VaultLoader({ ...deps, settings });
    },
  );
  provide(
    bind(Startable),
    { vault: TokensLoader },
    ({ vault }): Startable => ({
      name: 'vault',
      // Before the client node, which uses it at once.
      phase: 'membership',
      start: async () => vault?.load(),
      stop: async () => undefined,
    }),
  );
  provide(
    bind(VaultApi),
    { vault: TokensLoader },
    ({ vault }): VaultApi => vault && { send: async (request) => vault.parts.api.send(request) },
  );
  provide(
    bind(VaultSessions),
    { vault: TokensLoader },
    ({ vault }): VaultSessions => vault && { of: (allocationId, task) => vault.parts.sessions.of(allocationId, task) },
  );
  provide(
    bind(AllocationHook),
    { vault: TokensLoader },
    ({ vault }) => new VaultHook(vault && { attach: (allocation) => vault.parts.sessions.attach(allocation) }),
  );
  provide(
    bind(Fingerprinter),
    { vault: TokensLoader },
    ({ vault }): Fingerprinter => ({
      name: 'vault',
      fingerprint: async () => vault?.parts.fingerprinter.fingerprint() ?? { attributes: {} },
      follow: async (found, options) => vault?.parts.fingerprinter.follow(found, options),
    }),
  );
}
