import { Secret, type FlagTable, type FlagValues } from '@steppe/values';

/** Flags for Consul, which set the keys of the same names in the block `consul`. */
const CONSUL_FLAGS = {
  'consul-address': { kind: 'string', usage: 'address of Consul' },
  'consul-auth': { kind: 'string', usage: 'user:password for a proxy in front of Consul' },
  'consul-auto-advertise': { kind: 'bool', usage: 'register this agent in Consul; default true' },
  'consul-ca-file': { kind: 'string', value: 'file', usage: 'PEM file of the CA that signed Consul’s certificate' },
  'consul-cert-file': { kind: 'string', value: 'file', usage: 'PEM file of the certificate for Consul' },
  'consul-checks-use-advertise': {
    kind: 'bool',
    usage: 'have Consul check the advertised addresses instead of the bound ones',
  },
  'consul-client-auto-join': { kind: 'bool', usage: 'find the servers of this client in Consul; default true' },
  'consul-client-failures-before-critical': {
    kind: 'int',
    usage: 'failures in a row that make the client’s HTTP check critical',
  },
  'consul-client-failures-before-warning': {
    kind: 'int',
    usage: 'failures in a row that make the client’s HTTP check warn',
  },
  'consul-client-http-check-name': { kind: 'string', usage: 'name of the client’s HTTP check in Consul' },
  'consul-client-service-name': { kind: 'string', usage: 'name of the clients’ service in Consul' },
  'consul-key-file': { kind: 'string', value: 'file', usage: 'PEM file of that certificate’s key' },
  'consul-server-auto-join': { kind: 'bool', usage: 'find the other servers in Consul; default true' },
  'consul-server-failures-before-critical': {
    kind: 'int',
    usage: 'failures in a row that make the server’s HTTP check critical',
  },
  'consul-server-failures-before-warning': {
    kind: 'int',
    usage: 'failures in a row that make the server’s HTTP check warn',
  },
  'consul-server-http-check-name': { kind: 'string', usage: 'name of the server’s HTTP check in Consul' },
  'consul-server-rpc-check-name': { kind: 'string', usage: 'name of the server’s RPC check in Consul' },
  'consul-server-serf-check-name': { kind: 'string', usage: 'name of the server’s gossip check in Consul' },
  'consul-server-service-name': { kind: 'string', usage: 'name of the servers’ service in Consul' },
  'consul-ssl': { kind: 'bool', usage: 'connect to Consul with TLS' },
  'consul-token': { kind: 'string', usage: 'token for Consul' },
  'consul-verify-ssl': { kind: 'bool', usage: 'verify Consul’s certificate; default true' },
} as const satisfies FlagTable;

/** Flags for Vault, which set the keys of the same names in the block `vault`. */
const VAULT_FLAGS = {
  'vault-address': { kind: 'string', usage: 'URL of Vault' },
  'vault-allow-unauthenticated': { kind: 'bool', usage: 'no effect' },
  'vault-ca-file': { kind: 'string', value: 'file', usage: 'PEM file of the CA that signed the certificate of Vault' },
  'vault-ca-path': { kind: 'string', value: 'directory', usage: 'directory with PEM files of such CAs' },
  'vault-cert-file': { kind: 'string', value: 'file', usage: 'PEM file of the certificate for Vault' },
  'vault-create-from-role': { kind: 'string', usage: 'role in Vault for tasks that name none' },
  'vault-enabled': { kind: 'bool', usage: 'let jobs use Vault' },
  'vault-key-file': { kind: 'string', value: 'file', usage: 'PEM file of the key of that certificate' },
  'vault-namespace': { kind: 'string', usage: 'Vault namespace for all requests' },
  'vault-tls-server-name': { kind: 'string', usage: 'name that the certificate of Vault must have' },
  'vault-tls-skip-verify': { kind: 'bool', usage: 'accept any certificate of Vault; insecure' },
  'vault-token': { kind: 'string', usage: 'no effect' },
} as const satisfies FlagTable;

/** Flags for the integrations, Consul and Vault. */
export const INTEGRATION_FLAGS = { ...CONSUL_FLAGS, ...VAULT_FLAGS } as const;

const SECRETS: ReadonlySet<string> = new Set(['auth', 'token']);

/** The settings that flags give an integration's block, by their TypeScript names. */
export function integrationSettings(
  program: 'consul' | 'vault',
  flags: FlagValues<typeof INTEGRATION_FLAGS>,
): Readonly<Record<string, unknown>> {
  const start = `${program}-`;
  return Object.fromEntries(
    Object.entries(flags)
      .filter(([flag, value]) => flag.startsWith(start) && value !== undefined)
      .map(([flag, value]) => {
        const name = flag.slice(start.length).replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
        return [name, SECRETS.has(name) ? new Secret(String(value)) : value];
      }),
  );
}
