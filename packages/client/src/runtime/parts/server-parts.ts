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

export const createServerList = (parts: Parts<'random'>): ServerList => new ServerList(parts);

export const createCaller = (parts: Parts<'options' | 'servers' | 'clock' | 'random'>): ServerCaller =>
  new ServerCaller({ holdTimeoutMs: parts.options.rpcHoldTimeoutMs ?? DEFAULT_RPC_HOLD_TIMEOUT_MS }, parts);

export const createDiscovery = (parts: Parts<'options'> & ServerDiscoveryDeps): ServerDiscovery =>
  new ServerDiscovery(parts.options, parts);

export const createRebalancer = (parts: ServerRebalancerDeps): ServerRebalancer => new ServerRebalancer(parts);

export const createSession = (parts: Parts<'options'> & NodeSessionDeps): NodeSession =>
  new NodeSession(parts.options, parts);
