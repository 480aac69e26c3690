import type { TemplateSettings } from '@steppe/config';
import type { SecretStore } from '@steppe/extension/internal';
import type { VaultSessions } from '../tokens/vault-sessions.js';
import type { VaultSecretDeps } from './vault-secret.js';
import { VaultSecret } from './vault-secret.js';

export interface VaultStoreDeps extends Pick<VaultSecretDeps, 'api' | 'clock' | 'random'> {
  readonly sessions: VaultSessions;
  readonly templates: Pick<TemplateSettings, 'vaultRetry' | 'vaultDefaultLeaseDurationMs'>;
}

/** Gives tasks their secrets from Vault, each with its own token. */
export const vaultStore = ({ api, sessions, templates, clock, random }: VaultStoreDeps): SecretStore => ({
  open(request, { allocationId, name, record, inTurn }) {
    const session = sessions.of(allocationId, name);
    const { vaultRetry: retry, vaultDefaultLeaseDurationMs: defaultTermMs } = templates;
    return new VaultSecret(request, { api, session, retry, defaultTermMs, record, inTurn, clock, random });
  },
});
