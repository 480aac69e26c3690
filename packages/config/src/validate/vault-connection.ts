import type { AgentConfig } from '../schema/agent-schema.js';
import { VAULT_SETTINGS, vaultSettings, vaultUrl, type VaultSettings } from '../schema/vault-settings.js';

/** Only client agents connect to Vault. */
const connectionOf = (config: AgentConfig): VaultSettings | undefined =>
  config.client.enabled ? vaultSettings(config) : undefined;

/** Refuses settings with which no request could succeed. The messages do not quote the address, which may have a password. */
export function vaultConnectionProblem(config: AgentConfig): readonly [key: string, message: string] | undefined {
  const vault = connectionOf(config);
  if (vault === undefined) return undefined;
  const problem = (key: string, text: string) => [`vault.${key}`, `vault.${key} ${text}`] as const;
  if (vaultUrl(vault) === undefined) return problem('address', 'must be a URL with http, https or unix');
  const segments = vault.jwtAuthBackendPath.split('/').filter((segment) => segment !== '');
  if (segments.length === 0 || segments.some((segment) => /^\.\.?$|[\s\p{Cc}]/u.test(segment))) {
    return problem('jwt_auth_backend_path', 'must be the path of an auth method, such as "jwt-nomad"');
  }
  // It is sent in a header.
  if (!/^[!-~]*$/.test(vault.namespace)) return problem('namespace', 'must be printable ASCII without spaces');
  return undefined;
}

export function vaultConnectionWarnings(config: AgentConfig): readonly string[] {
  const vault = connectionOf(config);
  if (vault === undefined) {
    const hasAddress = config.vault.some(
      ({ name, enabled, address }) => name === 'default' && !enabled && address !== VAULT_SETTINGS.address.default,
    );
    return hasAddress ? ['WARNING: The vault block has no effect without vault.enabled = true.'] : [];
  }
  return vault.caFile !== '' && vault.caPath !== ''
    ? ['WARNING: vault.ca_path has no effect together with vault.ca_file.']
    : [];
}
