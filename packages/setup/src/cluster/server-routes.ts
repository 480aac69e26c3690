import type { AgentRole } from '@steppe/certificates/internal';
import { lookUpHost } from '@steppe/runtime/internal';
import { tryConnection } from '../machine/ports.js';
import type { Endpoint } from '../plan/endpoint.js';
import type { Enrollment } from './enrollment-reply.js';

type Servers = Enrollment['servers'];

const answers = async (endpoint: Endpoint): Promise<boolean> => (await tryConnection(endpoint)).error === undefined;

/** The IPv4 address of a name that has both kinds, if it answers. The route to it decides the machine's own address. */
export async function preferIpv4(server: Endpoint): Promise<Endpoint> {
  const found = await lookUpHost(server.host).catch(() => []);
  if (!found.some(({ family }) => family === 6)) return server;
  const candidates = found.filter(({ family }) => family === 4).map(({ address }) => ({ ...server, host: address }));
  const results = await Promise.all(candidates.map(answers));
  return candidates[results.indexOf(true)] ?? server;
}

/** Whether the machine has come to a server at an address that the servers advertise. */
export const isAdvertised = ({ host }: Endpoint, servers: Servers): boolean =>
  servers.some(({ rpc, gossip }) => host === rpc.host || host === gossip.host);

/**
 * The servers, for a client with the RPC addresses that it reaches. It begins with the kind at which it has come, because
 * an inner address may be that of another machine here. Its agent moves to the inner ones if they prove to be the servers.
 */
export function reachedServers(role: AgentRole, servers: Servers, via: Endpoint): Promise<Servers> {
  return Promise.all(
    servers.map(async (server) => {
      const { rpc, outerRpc } = server;
      if (role === 'server' || outerRpc === undefined) return server;
      const [first, second] = isAdvertised(via, servers) ? [rpc, outerRpc] : [outerRpc, rpc];
      return { ...server, rpc: (await answers(first)) || !(await answers(second)) ? first : second };
    }),
  );
}
