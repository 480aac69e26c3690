import { templateSettings } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import { SecretStore, type StoredSecret, type StoreRequest, type StoreTask } from '@steppe/extension/internal';
import { Clock, provide, Random, Startable, token } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { maxOutagePauseMs } from '../secrets/outage-pause.js';
import type { VaultStoreDeps } from '../secrets/vault-store.js';
import { TokensLoader } from './bind-tokens.js';
import { VaultApi, VaultSessions } from './tokens.js';

/** Loads the code for secrets when the agent starts. */
class StoreLoader implements SecretStore {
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

/** `undefined` if Vault is not enabled. */
const Loader = token<StoreLoader | undefined>('@steppe/vault/StoreLoader');

/** Binds the secrets of templates and of `secret` blocks. */
export function bindSecrets(bind: Bind): void {
  provide(
    bind(Loader),
    { config: AgentConfig, api: VaultApi, sessions: VaultSessions, clock: Clock, random: Random },
    ({ config, api, sessions, ...deps }) =>
      api &&
      sessions &&
      new StoreLoader({
        ...deps,
        api,
        sessions,
        templates: templateSettings(config.client.template),
        maxOutagePauseMs: maxOutagePauseMs(config.client.template),
      }),
  );
  provide(bind(SecretStore), { store: Loader }, ({ store }) => store);
  provide(
    bind(Startable),
    { store: Loader, tokens: TokensLoader },
    ({ store, tokens }): Startable => ({
      name: 'vault-secrets',
      // Before the client node, which uses it at once.
      phase: 'membership',
      async start() {
        // One after the other: they share modules, which not every module loader can link concurrently.
        await tokens?.load();
        await store?.load();
      },
      stop: async () => undefined,
    }),
  );
}
