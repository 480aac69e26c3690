import type { AgentRole } from '@steppe/certificates/internal';
import { lookUpHost } from '@steppe/runtime/internal';
import { tryConnection } from '../machine/ports.js';
import type { Endpoint } from '../plan/endpoint.js';
import type { Enrollment } from './enrollment-reply.js';

type Servers = Enrollment['servers'];

const answers = async (endpoint: Endpoint): Promise<boolean> => (await tryConnection(endpoint)).error === undefined;

/**
 * Replaces a dual-stack host name with an IPv4 address that answers. The choice matters, because the route to the
 * server decides the machine's own address.
 */
export async function preferIpv4(server: Endpoint): Promise<Endpoint> {
  const found = await lookUpHost(server.host).catch(() => []);
  if (!found.some(({ family }) => family === 6)) return server;
  const candidates = found.filter(({ family }) => family === 4).map(({ address }) => ({ ...server, host: address }));
  const results = await Promise.all(candidates.map(answers));
  return candidates[results.indexOf(true)] ?? server;
}

/** Whether an endpoint's host is an address that one of the servers advertises. */
export const isAdvertised = ({ host }: Endpoint, servers: Servers): boolean =>
  servers.some(({ rpc, gossip }) => host === rpc.host || host === gossip.host);

/**
 * Gives each server the RPC address that a joining client can reach. The kind of address through which the client has
 * joined, inner or outer, is tried first, because an inner address may belong to another machine in the client's
 * network. The agent later switches to the inner addresses if they prove to be the servers.
 */
export function withReachableRpc(role: AgentRole, servers: Servers, via: Endpoint): Promise<Servers> {
  return Promise.all(
    servers.map(async (server) => {
      const { rpc, outerRpc } = server;
      if (role === 'server' || outerRpc === undefined) return server;
      const [first, second] = isAdvertised(via, servers) ? [rpc, outerRpc] : [outerRpc, rpc];
      return { ...server, rpc: (await answers(first)) || !(await answers(second)) ? first : second };
    }),
  );
}
