import { duration, free, int, noEffect, nullableBool, secret, string, strings, type ConfigOf } from './field.js';

/** The keys of a `consul` block. Services have no identities in Consul. */
export const CONSUL_SETTINGS = {
  name: string('default'),
  enabled: nullableBool(true, { wire: false }),
  /** `host:port`, a URL, or `unix://` with the path of a socket. */
  address: string('', { wire: 'Addr' }),
  grpc_address: noEffect(string('', { wire: 'GRPCAddr' })),
  /** `user:password` for a proxy in front of Consul. */
  auth: secret(),
  token: secret(),
  namespace: noEffect(string()),
  ssl: nullableBool(false, { wire: 'EnableSSL' }),
  verify_ssl: nullableBool(true, { wire: 'VerifySSL' }),
  share_ssl: noEffect(nullableBool(true, { wire: 'ShareSSL', nullByDefault: true })),
  ca_file: string('', { wire: 'CAFile' }),
  grpc_ca_file: noEffect(string('', { wire: 'GRPCCAFile' })),
  cert_file: string(),
  key_file: string(),
  server_service_name: string('nomad'),
  server_http_check_name: string('Nomad Server HTTP Check', { wire: 'ServerHTTPCheckName' }),
  server_rpc_check_name: string('Nomad Server RPC Check', { wire: 'ServerRPCCheckName' }),
  server_serf_check_name: string('Nomad Server Serf Check'),
  server_auto_join: nullableBool(true),
  client_service_name: string('nomad-client'),
  client_http_check_name: string('Nomad Client HTTP Check', { wire: 'ClientHTTPCheckName' }),
  client_auto_join: nullableBool(true),
  auto_advertise: nullableBool(true),
  checks_use_advertise: nullableBool(false),
  tags: strings('append'),
  /** Timeout of requests to Consul. */
  timeout: duration('5s'),
  server_failures_before_critical: int(),
  server_failures_before_warning: int(),
  client_failures_before_critical: int(),
  client_failures_before_warning: int(),
  service_auth_method: noEffect(string('nomad-workloads', { wire: 'ServiceIdentityAuthMethod' })),
  task_auth_method: noEffect(string('nomad-workloads', { wire: 'TaskIdentityAuthMethod' })),
  service_identity: noEffect(free()),
  task_identity: noEffect(free()),
};

/** From `CONSUL_CAPATH`, `CONSUL_TLS_SERVER_NAME` and `CONSUL_HTTP_TOKEN_FILE`, whose path is kept to hide it from tasks. */
export const CONSUL_KEYLESS = { ca_path: string(), tls_server_name: string(), token_file: string() };

export type ConsulSettings = ConfigOf<typeof CONSUL_SETTINGS> & Partial<ConfigOf<typeof CONSUL_KEYLESS>>;

/** Default address of the Consul agent. */
export const CONSUL_ADDRESS = '127.0.0.1:8500';

/**
 * How to reach Consul; `undefined` if it is not configured. The block `default` always exists, but it has an address
 * only if a source has the block or names the address.
 */
export const consulSettings = ({
  consul,
}: {
  readonly consul: readonly ConsulSettings[];
}): ConsulSettings | undefined =>
  consul.find(({ address, enabled, name }) => name === 'default' && enabled && address !== '');

const PROTOCOLS: ReadonlySet<string> = new Set(['http:', 'https:', 'unix:']);

/** The address as a URL; `undefined` if it is not valid. Either `ssl` or the scheme can turn TLS on. */
export function consulUrl({ address, ssl }: Pick<ConsulSettings, 'address' | 'ssl'>): URL | undefined {
  const given = address.includes('://') ? address.trim() : `http://${address}`;
  const text = ssl ? given.replace(/^http:/i, 'https:') : given;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  return url !== undefined && PROTOCOLS.has(url.protocol) ? url : undefined;
}
