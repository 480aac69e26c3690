import type { ClientRuntimeOptions } from '../../options.js';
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

export const createDiscovery = (parts: Configured & ServerDiscoveryDeps): ServerDiscovery =>
  new ServerDiscovery(parts.options, parts);

export const createRebalancer = (parts: ServerRebalancerDeps): ServerRebalancer => new ServerRebalancer(parts);

export const createSession = (parts: Configured & NodeSessionDeps): NodeSession =>
  new NodeSession(parts.options, parts);
