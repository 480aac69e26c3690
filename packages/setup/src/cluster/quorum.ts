import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { formatEndpoint, parseEndpoint, type Endpoint } from '../plan/endpoint.js';
import type { Settings } from '../plan/settings.js';
import { callAgent, printable, type AgentApi } from './agent-api.js';

const TIMEOUT_MS = 5_000;
const PEERS = v.array(v.string());

/**
 * Why the region cannot do without a server for a moment; `undefined` if it can. It needs no token, and asks only what
 * servers of 0.2.0 answer too.
 * @param known - the URLs of the servers' APIs, as far as this server has recorded them
 */
export async function findQuorumProblem(
  own: Required<AgentApi>,
  settings: Settings,
  known: readonly string[],
): Promise<string | undefined> {
  const reply = await callAgent(own, '/v1/status/peers', { timeoutMs: 3 * TIMEOUT_MS }).catch(errorMessage);
  const peers = typeof reply === 'string' ? undefined : tryDecodeJson(PEERS, reply.body);
  if (peers === undefined || peers.length === 0)
    return `this server does not know the others: ${printable(typeof reply === 'string' ? reply : reply.body)}`;
  const self = formatEndpoint({ host: settings.address, port: settings.rpcPort });
  const others = peers.filter((peer) => peer !== self);
  // Nothing can stand in for the only server.
  if (others.length === 0) return undefined;
  const isWorking = async (peer: string): Promise<boolean> => {
    const api = apiOf(peer, settings, known);
    const health =
      api &&
      (await callAgent({ ...own, ...api }, '/v1/agent/health?type=server', { timeoutMs: TIMEOUT_MS }).catch(
        () => undefined,
      ));
    return health?.status === 200;
  };
  const answers = await Promise.all(others.map(isWorking));
  const down = others.filter((_, at) => answers[at] !== true);
  if (2 * (others.length - down.length) > peers.length) return undefined;
  const needed = `${Math.floor(peers.length / 2) + 1} of its ${peers.length} servers must work`;
  return down.length === 0 ? needed : `${needed}, and these are not healthy: ${printable(down.join(', '))}`;
}

/** Peers are listed by their RPC address. Unless its host has one known API, its ports are as far apart as this server's. */
function apiOf(peer: string, { httpPort, rpcPort }: Settings, known: readonly string[]): Endpoint | undefined {
  const rpc = parseEndpoint(peer);
  if (rpc === undefined) return undefined;
  const onHost = known.flatMap((url) => parseEndpoint(url) ?? []).filter(({ host }) => host === rpc.host);
  return onHost.length === 1 ? onHost[0] : { host: rpc.host, port: rpc.port + httpPort - rpcPort };
}
