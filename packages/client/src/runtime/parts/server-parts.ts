import type { ClientRuntimeOptions } from '../../options.js';
import { RememberedServers } from '../../servers/remembered-servers.js';
import { ServerCaller } from '../../servers/server-caller.js';
import type { ServerDiscoveryDeps } from '../../servers/server-discovery.js';
import { ServerDiscovery } from '../../servers/server-discovery.js';
import { ServerList } from '../../servers/server-list.js';
import type { ServerRebalancerDeps } from '../../servers/server-rebalancer.js';
import { ServerRebalancer } from '../../servers/server-rebalancer.js';
import type { NodeSessionDeps } from '../node-session.js';
import { NodeSession } from '../node-session.js';
import type { Parts } from './client-parts.js';

const DEFAULT_RPC_HOLD_TIMEOUT_MS = 5_000;

/** The options that these parts read. */
interface Configured {
  readonly options: Pick<ClientRuntimeOptions, 'seeds' | 'rpcHoldTimeoutMs' | 'devMode' | 'introToken' | 'stateFolder'>;
}

export const createServerList = (parts: Parts<'random'>): ServerList => new ServerList(parts);

export const createCaller = (parts: Configured & Parts<'servers' | 'clock' | 'random'>): ServerCaller =>
  new ServerCaller({ holdTimeoutMs: parts.options.rpcHoldTimeoutMs ?? DEFAULT_RPC_HOLD_TIMEOUT_MS }, parts);

export function createDiscovery(
  parts: Configured & Partial<Parts<'storage'>> & Omit<ServerDiscoveryDeps, 'remembered'>,
): ServerDiscovery {
  const { options, storage } = parts;
  const remembered = new RememberedServers(
    { file: storage?.statePath('servers.json'), seeds: () => options.seeds() },
    parts,
  );
  return new ServerDiscovery(options, { ...parts, remembered });
}

export const createRebalancer = (parts: ServerRebalancerDeps): ServerRebalancer => new ServerRebalancer(parts);

export const createSession = (parts: Configured & NodeSessionDeps): NodeSession =>
  new NodeSession(parts.options, parts);
