import { isIP } from 'node:net';
import { certificatesIn } from './bundle.js';
import type { CertificateOrder } from './issue-certificate.js';

export type AgentRole = 'server' | 'client';

const HOST_NAME = /^(?=.{1,253}$)(?:[a-z\d](?:[a-z\d_-]{0,61}[a-z\d])?(?:\.(?!$)|$))+$/i;
/** Names by which agents recognize a role in a region. */
const ROLE_NAME = /^(?:server|client|cli)\..+\.nomad$/i;

/** Whether a text is an IP address without a zone, or a DNS name that is neither a wildcard nor the name of a role. */
export const isHost = (host: string): boolean =>
  isIP(host) === 0 ? HOST_NAME.test(host) && !ROLE_NAME.test(host) : !host.includes('%');

/** The names in an agent's certificate: its role, loopback, and those of `hosts` that can name a machine. */
export function agentNames(
  role: AgentRole,
  region: string,
  hosts: readonly string[],
): Required<Pick<CertificateOrder, 'dnsNames' | 'addresses'>> {
  const usable = hosts.filter((host) => isHost(host) && host !== '0.0.0.0' && host !== '::');
  return {
    dnsNames: [`${role}.${region}.nomad`, 'localhost', ...usable.filter((host) => isIP(host) === 0)],
    addresses: ['127.0.0.1', '::1', ...usable.filter((host) => isIP(host) !== 0)],
  };
}

/** The DNS names and IP addresses of the first certificate in a PEM text. */
export function namesIn(pem: string): { readonly dnsNames: readonly string[]; readonly addresses: readonly string[] } {
  // Node.js escapes the commas inside of a name, and quotes such a name.
  const entries = certificatesIn(pem)[0]?.subjectAltName?.split(', ') ?? [];
  const listed = (pattern: RegExp): readonly string[] => entries.flatMap((entry) => pattern.exec(entry)?.[1] ?? []);
  return { dnsNames: listed(/^DNS:([^"]+)$/), addresses: listed(/^IP Address:([\dA-F.:]+)$/) };
}
