import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { formatEndpoint, parseEndpoint, type Endpoint } from '../plan/endpoint.js';
import type { Settings } from '../plan/settings.js';
import { callAgent, printable, type AgentApi } from './agent-api.js';

const TIMEOUT_MS = 5_000;
const PEERS = v.array(v.string());

/** The problem that no waiting solves. */
export const ONLY_TWO = '2 of its 2 servers must work';

/** What a server has recorded about the others. */
interface KnownServers {
  /** The URLs of the other servers' APIs. */
  readonly urls: readonly string[];
  /** The addresses of their etcd members. Unlike the list of peers, these include servers that are down. */
  readonly members: readonly string[];
}

/** Finds the reason why the region cannot do without a server for a moment, if there is one. It needs no token. */
export async function findQuorumProblem(
  own: Required<AgentApi>,
  settings: Settings,
  { urls, members }: KnownServers,
): Promise<string | undefined> {
  const reply = await callAgent(own, '/v1/status/peers', { timeoutMs: 3 * TIMEOUT_MS }).catch(errorMessage);
  const peers = typeof reply === 'string' ? undefined : tryDecodeJson(PEERS, reply.body);
  if (peers === undefined || peers.length === 0)
    return `this server does not know the others: ${printable(typeof reply === 'string' ? reply : reply.body)}`;
  const self = formatEndpoint({ host: settings.address, port: settings.rpcPort });
  const others = peers.filter((peer) => peer !== self);
  const total = 1 + Math.max(others.length, members.length);
  // Nothing can stand in for the only server.
  if (total === 1) return undefined;
  const isWorking = async (peer: string): Promise<boolean> => {
    const api = apiOf(peer, settings, urls);
    const health =
      api &&
      (await callAgent({ ...own, ...api }, '/v1/agent/health?type=server', { timeoutMs: TIMEOUT_MS }).catch(
        () => undefined,
      ));
    return health?.status === 200;
  };
  const answers = await Promise.all(others.map(isWorking));
  const working = others.filter((_, at) => answers[at] === true);
  if (2 * working.length > total) return undefined;
  if (total === 2 && working.length === 1) return ONLY_TWO;
  const needed = `${Math.floor(total / 2) + 1} of its ${total} servers must work`;
  const down = new Set([...others, ...members].map(hostOf));
  for (const peer of working) down.delete(hostOf(peer));
  return down.size === 0 ? needed : `${needed}, and these are not healthy: ${printable([...down].join(', '))}`;
}

const hostOf = (address: string): string => parseEndpoint(address)?.host ?? address;

/** Peers are listed by their RPC address. Unless its host has one known API, its ports are as far apart as this server's. */
function apiOf(peer: string, { httpPort, rpcPort }: Settings, known: readonly string[]): Endpoint | undefined {
  const rpc = parseEndpoint(peer);
  if (rpc === undefined) return undefined;
  const onHost = known.flatMap((url) => parseEndpoint(url) ?? []).filter(({ host }) => host === rpc.host);
  return onHost.length === 1 ? onHost[0] : { host: rpc.host, port: rpc.port + httpPort - rpcPort };
}
