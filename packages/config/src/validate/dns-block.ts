import { goQuote } from '@steppe/values';
import { unbracketHost } from '@steppe/values/internal';
import { isIP } from 'node:net';
import type { AgentConfig } from '../schema/agent-schema.js';
import { dnsServerSettings } from '../schema/discovery-settings.js';

const DOMAIN = /^(?=.{1,128}$)[a-z0-9-]{1,63}(?:\.[a-z0-9-]{1,63})*\.?$/i;
const NAMESPACE = /^[a-z0-9-]{1,128}$/i;
const MAX_TTL_MS = 86_400_000;

/** Parses an IP address with an optional port, such as `10.0.0.2` or `[fd00::2]:5353`; `undefined` for other text. */
export function parseRecursor(text: string): { readonly host: string; readonly port: number } | undefined {
  if (isIP(unbracketHost(text)) !== 0) return { host: unbracketHost(text), port: 53 };
  const [, ipv6, ipv4, digits] = /^(?:\[(.+)\]|([\d.]+)):(\d{1,5})$/.exec(text) ?? [];
  const [host, port] = [ipv6 ?? ipv4 ?? '', Number(digits)];
  return isIP(host) !== 0 && port > 0 && port <= 65_535 ? { host, port } : undefined;
}

export function dnsProblem(config: AgentConfig): readonly [key: string, message: string] | undefined {
  const { address, port, domains, namespaces, nodeNamespaces, recursors, ttlMs } = dnsServerSettings(config);
  const rules = [
    ['address', isIP(address) === 0 ? address : undefined, 'an IP address'],
    ['port', port === 0 ? '0' : undefined, 'a port from 1 to 65535'],
    ['domains', domains.find((domain) => !DOMAIN.test(domain)), 'a domain name'],
    ['namespaces', namespaces.find((name) => !NAMESPACE.test(name)), 'the name of a namespace'],
    ['node_namespaces', nodeNamespaces.find((name) => !NAMESPACE.test(name)), 'the name of a namespace'],
    ['recursors', recursors.find((text) => parseRecursor(text) === undefined), 'an IP address with an optional port'],
  ] as const;
  for (const [key, invalid, expected] of rules) {
    if (invalid !== undefined) return [`dns.${key}`, `dns.${key}: ${goQuote(invalid)} is not ${expected}`];
  }
  return ttlMs % 1_000 === 0 && ttlMs <= MAX_TTL_MS
    ? undefined
    : ['dns.ttl', 'dns.ttl must be a whole number of seconds, and at most 24h'];
}

export function dnsWarnings(config: AgentConfig): readonly string[] {
  const { enabled, token, nodeNamespaces } = dnsServerSettings(config);
  const warnings: string[] = [];
  if (!config.server.enabled && nodeNamespaces.length > 0) {
    warnings.push('WARNING: dns.node_namespaces has no effect on a client agent: set it on the servers');
  }
  if (!enabled) return warnings;
  if (config.server.enabled && !token.isEmpty) {
    warnings.push('WARNING: dns.token has no effect on a server, which reads services from its own state');
  }
  return warnings;
}
