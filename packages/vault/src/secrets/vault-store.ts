import type { TemplateSettings } from '@steppe/config';
import type { SecretStore } from '@steppe/extension/internal';
import type { VaultSessions } from '../tokens/vault-sessions.js';
import { VaultSecret, type VaultSecretDeps } from './vault-secret.js';

export interface VaultStoreDeps extends Pick<VaultSecretDeps, 'api' | 'clock' | 'random' | 'maxOutagePauseMs'> {
  readonly sessions: VaultSessions;
  readonly templates: Pick<TemplateSettings, 'vaultRetry' | 'vaultDefaultLeaseDurationMs'>;
}

/** Gives tasks their secrets from Vault, each with its own token. */
export const createVaultStore = ({ sessions, templates, ...deps }: VaultStoreDeps): SecretStore => ({
  open(request, { allocationId, name, record, inTurn }) {
    const session = sessions.of(allocationId, name);
    const { vaultRetry: retry, vaultDefaultLeaseDurationMs: defaultTermMs } = templates;
    return new VaultSecret(request, { ...deps, session, retry, defaultTermMs, record, inTurn });
  },
});
