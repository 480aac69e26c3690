import type { AgentConfig } from '@steppe/config';
import { vaultIdentitySettings, vaultSettings } from '@steppe/config/internal';
import { IDENTITY_WIRE } from '@steppe/domain';
import { DEFAULT_VAULT_IDENTITY } from '@steppe/domain/internal';
import type { JobSettings } from '@steppe/region';

/** What the server's `vault` block means for jobs. */
export function vaultJobSettings(config: AgentConfig): Pick<JobSettings, 'hasVault' | 'vaultIdentity'> {
  const vault = vaultSettings(config);
  const identity = vaultIdentitySettings(vault?.defaultIdentity);
  if (identity === undefined) return { hasVault: vault !== undefined };
  const { aud: audience, ttlMs, env, file, filepath } = identity;
  return {
    hasVault: true,
    vaultIdentity: { ...IDENTITY_WIRE.empty, name: DEFAULT_VAULT_IDENTITY, audience, ttlMs, env, file, filepath },
  };
}
