import { unbracketHost } from '@steppe/values/internal';
import { bool, defaultsOf, duration, int, nullableBool, secret, string, strings, type ConfigOf } from './field.js';

/** The keys of the `service_discovery` block. */
export const SERVICE_DISCOVERY_SETTINGS = {
  /** The default of the API's parameter `healthy`. */
  only_healthy: nullableBool(false),
};

/** The keys of the `dns` block. */
export const DNS_SETTINGS = {
  enabled: bool(),
  address: string('127.0.0.1'),
  port: int(8_600, { min: 1, max: 65_535, zeroCounts: true }),
  domains: strings('replace', { default: ['consul', 'nomad'] }),
  /** In the order in which they are searched. */
  namespaces: strings('replace', { default: ['default'] }),
  /** Whether names without a namespace are searched in all of them, or only in the first. */
  share_short_names: nullableBool(false),
  /** On a server: the namespaces whose services every node may read with its own identity. */
  node_namespaces: strings('replace', { reload: true }),
  /** The ACL token with which a client agent reads services, instead of its node's identity. */
  token: secret({ reload: true }),
  ttl: duration('0s', { zeroCounts: true }),
  /** The most A and AAAA records in an answer; 0 for all. */
  a_record_limit: int(0, { zeroCounts: true }),
  /** Whether tasks get the agent as their name server. */
  serve_tasks: nullableBool(true),
  /** Resolve other names for these tasks, and the host names of services. Default: the servers in `/etc/resolv.conf`. */
  recursors: strings('replace'),
};

type DnsServerSettings = ConfigOf<typeof DNS_SETTINGS>;

/** The `dns` block, which a configuration that was built in code may lack. */
export const dnsServerSettings = ({
  dns,
}: {
  readonly dns?: Partial<DnsServerSettings> | undefined;
}): DnsServerSettings => ({
  ...defaultsOf(DNS_SETTINGS),
  ...dns,
  ...(dns?.address !== undefined && { address: unbracketHost(dns.address) }),
});
