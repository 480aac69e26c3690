import { proveMembership, type AgentRole } from '@steppe/certificates/internal';
import { ADMISSION_PATH } from '@steppe/domain/internal';
import type { Problem } from '../errors.js';
import { tryConnection } from '../machine/ports.js';
import { formatEndpoint, type Endpoint } from '../plan/endpoint.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { callAgent } from './agent-api.js';
import type { Admission } from './enroll.js';
import type { Enrollment } from './enrollment-reply.js';

const ADMISSION_TIMEOUT_MS = 2_000;

/**
 * Asks every server to admit this machine, in case the server's ports are closed. Servers do not announce the port of
 * their API, so all are tried at the port of the server that has enrolled the machine. Never rejects.
 * @param key - the private key of the enrollment's certificate
 */
export async function requestAdmission({ api, servers, certificate, ca }: Admission, key: string): Promise<void> {
  const hosts = new Set(servers.flatMap((server) => Object.values(server).map(({ host }) => host)));
  const request = { body: proveMembership(certificate, key), timeoutMs: ADMISSION_TIMEOUT_MS };
  // All trusted CAs are accepted, because servers have certificates from different CAs during a rotation.
  const trust = { ...api.trust, ca };
  await Promise.allSettled(
    [...hosts].map((host) => callAgent({ host, port: api.port, trust }, ADMISSION_PATH, request)),
  );
}

/**
 * Probes the ports that an agent needs on the servers. Some servers may be down, so a port is a problem only if no
 * server has it open.
 */
export async function findUnreachablePorts(
  role: AgentRole,
  { servers }: Enrollment,
  warn: (line: string) => void,
): Promise<readonly Problem[]> {
  const kinds = role === 'server' ? (['rpc', 'gossip'] as const) : (['rpc'] as const);
  // Servers do not announce their etcd port, so the default is assumed.
  const etcd = servers
    .filter(({ gossip }) => role === 'server' && gossip.port === DEFAULT_SETTINGS.serfPort)
    .map(({ rpc }) => ({ host: rpc.host, port: DEFAULT_SETTINGS.etcdPort }));
  const [closedEtcd, ...closedPorts] = await Promise.all([
    findClosed(etcd),
    ...kinds.map((kind) => findClosed(servers.map((server) => server[kind]))),
  ]);
  if (closedEtcd.length > 0 && closedEtcd.length === servers.length) {
    warn(
      `Cannot connect to ${closedEtcd.join(', ')}. Unless the servers have another etcd port or an external etcd, this one cannot join: check the firewall.`,
    );
  }
  return closedPorts.flatMap((places, index) => {
    const cause = `Cannot connect to the ${kinds[index] === 'rpc' ? 'RPC' : 'gossip'} port ${places.join(', ')}.`;
    if (places.length === servers.length)
      return [{ cause, remedy: 'Allow it in the firewall, and check the address that the server advertises.' }];
    if (places.length > 0) warn(cause);
    return [];
  });
}

async function findClosed(endpoints: readonly Endpoint[]): Promise<readonly string[]> {
  const results = await Promise.all(endpoints.map(tryConnection));
  return endpoints.flatMap((endpoint, index) => {
    const error = results[index]?.error;
    return error === undefined ? [] : [`${formatEndpoint(endpoint)} (${error})`];
  });
}
