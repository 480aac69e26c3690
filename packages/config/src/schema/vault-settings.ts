import { duration, free, noEffect, nullableBool, secret, string, type ConfigOf } from './field.js';
import { VAULT_IDENTITY_SETTINGS } from './vault-identity-settings.js';

/** The keys of a `vault` block. */
export const VAULT_SETTINGS = {
  name: string('default'),
  enabled: nullableBool(false, { nullByDefault: true }),
  address: string('https://vault.service.consul:8200', { wire: 'Addr' }),
  create_from_role: string('', { wire: 'Role' }),
  namespace: string(),
  ca_path: string('', { wire: 'TLSCaPath' }),
  ca_file: string('', { wire: 'TLSCaFile' }),
  cert_file: string('', { wire: 'TLSCertFile' }),
  key_file: string('', { wire: 'TLSKeyFile' }),
  tls_server_name: string('', { wire: 'TLSServerName' }),
  tls_skip_verify: nullableBool(false, { wire: 'TLSSkipVerify', nullByDefault: true }),
  jwt_auth_backend_path: string('jwt-nomad', { wire: 'JWTAuthBackendPath' }),
  connection_retry_interval: noEffect(duration('30s', { wire: 'ConnectionRetryIntv' })),
  default_identity: free({ contents: VAULT_IDENTITY_SETTINGS }),
  // These predate workload identities.
  token: noEffect(secret()),
  role: noEffect(string('', { wire: false })),
  allow_unauthenticated: noEffect(nullableBool(true, { wire: false })),
  task_token_ttl: noEffect(string('', { wire: false })),
};

/** From `VAULT_CACERT_BYTES`. */
export const VAULT_KEYLESS = { ca_pem: string() };

export type VaultSettings = ConfigOf<typeof VAULT_SETTINGS> & Partial<ConfigOf<typeof VAULT_KEYLESS>>;

/** How to reach Vault; `undefined` if it is not enabled. */
export const vaultSettings = ({ vault }: { readonly vault: readonly VaultSettings[] }): VaultSettings | undefined =>
  vault.find(({ enabled, name }) => name === 'default' && enabled);

const PROTOCOLS: ReadonlySet<string> = new Set(['http:', 'https:', 'unix:']);

/** The address as a URL; `undefined` if it is not valid. */
export function vaultUrl({ address }: Pick<VaultSettings, 'address'>): URL | undefined {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  return url !== undefined && PROTOCOLS.has(url.protocol) && url.pathname !== '' ? url : undefined;
}
