import type { AgentConfig } from '../schema/agent-schema.js';
import { consulSettings, consulUrl, type ConsulSettings } from '../schema/consul-settings.js';
import { vaultSettings, vaultUrl, type VaultSettings } from '../schema/vault-settings.js';

/** Warns if the address of Consul or Vault disagrees with its TLS settings. */
export function unusedTlsWarnings(config: AgentConfig): readonly string[] {
  const consul = consulSettings(config);
  const vault = config.client.enabled ? vaultSettings(config) : undefined;
  const warnings = [
    ...(consul ? consulTlsWarnings(consul) : []),
    ...(vault ? vaultTlsWarnings(vault, 'vault.address') : []),
  ];
  return warnings.map((warning) => `WARNING: ${warning}`);
}

/** @param source - the setting or variable that has the address */
export const vaultTlsWarnings = (vault: VaultSettings, source: string): readonly string[] =>
  vaultUrl(vault)?.protocol === 'http:' && (hasTlsSettings(vault) || vault.caPem !== undefined)
    ? [`Vault has TLS settings, but tokens and secrets travel in plain text. Use https:// in ${source}.`]
    : [];

function consulTlsWarnings(consul: ConsulSettings): readonly string[] {
  const protocol = consulUrl(consul)?.protocol;
  if (protocol === 'http:' && hasTlsSettings(consul)) {
    return [
      'Consul has TLS settings, but requests and tokens travel in plain text. Set consul.ssl or CONSUL_HTTP_SSL.',
    ];
  }
  if (!consul.ssl) return [];
  if (protocol === 'unix:') return ['consul.ssl and CONSUL_HTTP_SSL have no effect on a Unix socket.'];
  return /^http:\/\//i.test(consul.address)
    ? ['The address of Consul has http://, but TLS is used, because consul.ssl or CONSUL_HTTP_SSL is true.']
    : [];
}

const hasTlsSettings = ({ caFile, caPath, certFile, tlsServerName }: ConsulSettings | VaultSettings): boolean =>
  [caFile, caPath, certFile, tlsServerName].some(Boolean);
