import { jsonObject, lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';

const MAX_ATTRIBUTE_LENGTH = 256;

const { text } = lenient;
const SCALAR = lenient.optional(v.union([v.boolean(), v.number()]));

/** The response of `/v1/agent/self`. */
export const CONSUL_AGENT = v.object({
  Config: jsonObject({
    Version: text,
    Revision: text,
    Datacenter: text,
    NodeName: text,
    Partition: text,
    Server: SCALAR,
  }),
  DebugConfig: lenient.object({
    ConnectEnabled: SCALAR,
    GRPCPort: SCALAR,
    GRPCTLSPort: SCALAR,
    DNSPort: SCALAR,
    DNSAddrs: lenient.list(v.string()),
  }),
  Member: lenient.object({ Addr: text, Tags: lenient.object({ segment: text }) }),
  Stats: lenient.object({ license: lenient.object({ features: text }) }),
});
type ConsulAgent = v.InferOutput<typeof CONSUL_AGENT>;

/** The node's attributes for its Consul agent, without those that the agent does not report. */
export function consulAttributes(agent: ConsulAgent): Readonly<Record<string, string>> {
  const { Config, DebugConfig, Member, Stats } = agent;
  const isEnterprise = Config.Version.includes('+ent');
  const all = {
    'consul.version': Config.Version,
    'consul.revision': Config.Revision,
    'consul.sku': isEnterprise ? 'ent' : 'oss',
    'consul.datacenter': Config.Datacenter,
    'consul.partition': isEnterprise ? Config.Partition || 'default' : '',
    'consul.segment': Member.Tags.segment,
    'consul.server': Config.Server,
    'consul.connect': DebugConfig.ConnectEnabled,
    'consul.grpc': DebugConfig.GRPCPort === -1 ? (DebugConfig.GRPCTLSPort ?? -1) : DebugConfig.GRPCPort,
    'consul.ft.namespaces': Stats.license.features.includes('Namespaces'),
    'consul.dns.port': DebugConfig.DNSPort,
    'unique.consul.dns.addr': dnsAddressOf(agent),
    'unique.consul.name': Config.NodeName,
  };
  return Object.fromEntries(
    Object.entries(all)
      .map(([name, value = '']) => [name, `${value}`.slice(0, MAX_ATTRIBUTE_LENGTH)] as const)
      .filter(([, value]) => value !== ''),
  );
}

/** An address of Consul's DNS that tasks can reach from a network of their own, so none on loopback. */
const dnsAddressOf = ({ DebugConfig, Member }: ConsulAgent): string | undefined =>
  DebugConfig.DNSAddrs.filter((url) => URL.canParse(url))
    .map((url) => new URL(url).hostname.replace(/[[\]]/g, ''))
    .map((host) => (host === '0.0.0.0' || host === '::' ? Member.Addr : host))
    .find((host) => host !== '::1' && !host.startsWith('127.'));
