import type { AgentConfig } from './agent-schema.js';

/** A server to which metrics are pushed. */
export interface StatsdTarget {
  readonly key: (typeof KEYS)[number][0];
  readonly protocol: 'udp' | 'tcp';
  readonly host: string;
  readonly port: number;
}

type Telemetry = AgentConfig['telemetry'];

const KEYS = [
  ['statsd_address', 'statsdAddress', 'udp'],
  ['statsite_address', 'statsiteAddress', 'tcp'],
  ['datadog_address', 'datadogAddress', 'udp'],
] as const;
const DEFAULT_PORT = '8125';
const MAX_PORT = 65_535;
const ADDRESS = /^(?:(udp|tcp):\/\/)?(?:\[([\w:.%]+)\]|([\w.-]*))(?::(\d+))?$/;

/** Node.js has no Unix datagram sockets. */
const isUnixSocket = (address: string): boolean => /^unix\w*:\/\//.test(address);

function targetsOf(telemetry: Telemetry): readonly (StatsdTarget | { readonly invalid: string })[] {
  return KEYS.filter(([, field]) => telemetry[field] !== '' && !isUnixSocket(telemetry[field])).map(
    ([key, field, protocol]) => {
      const [whole, scheme = protocol, ipv6, name, port = DEFAULT_PORT] = ADDRESS.exec(telemetry[field].trim()) ?? [];
      const isValid = whole !== undefined && scheme === protocol && Number(port) > 0 && Number(port) <= MAX_PORT;
      return isValid ? { key, protocol, host: ipv6 ?? (name || '127.0.0.1'), port: Number(port) } : { invalid: key };
    },
  );
}

export const statsdTargets = ({ telemetry }: AgentConfig): readonly StatsdTarget[] =>
  targetsOf(telemetry).filter((target) => 'host' in target);

/** @returns the key and the message of an invalid address */
export function statsdProblem({ telemetry }: AgentConfig): readonly [key: string, message: string] | undefined {
  const key = targetsOf(telemetry).find((target) => 'invalid' in target)?.invalid;
  if (key === undefined) return undefined;
  return [`telemetry.${key}`, `telemetry.${key} must be a host and a port, such as 127.0.0.1:8125`];
}

export const statsdWarnings = ({ telemetry }: AgentConfig): readonly string[] => [
  ...KEYS.filter(([, field]) => isUnixSocket(telemetry[field])).map(
    ([key]) =>
      `WARNING: telemetry.${key} has no effect: metrics cannot be pushed to a Unix socket. Use a host and a port.`,
  ),
  ...(telemetry.datadogTags.length > 0 && telemetry.datadogAddress === ''
    ? ['WARNING: telemetry.datadog_tags has no effect without telemetry.datadog_address.']
    : []),
];
