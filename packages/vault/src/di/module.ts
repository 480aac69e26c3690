import { ContainerModule } from 'inversify';
import { bindSecrets } from './bind-secrets.js';
import { bindTokens } from './bind-tokens.js';

/** Binds the Vault tokens and secrets of tasks. Their code loads only if the configuration enables Vault. */
export const vaultModule = new ContainerModule(({ bind }) => {
  bindTokens(bind);
  bindSecrets(bind);
});
