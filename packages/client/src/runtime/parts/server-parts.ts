import type { Random } from '@steppe/runtime';
import type { ClientRuntimeOptions } from '../../options.js';
import { RememberedServers } from '../../servers/remembered-servers.js';
import { ServerCaller } from '../../servers/server-caller.js';
import { ServerDiscovery, type ServerDiscoveryDeps } from '../../servers/server-discovery.js';
import { ServerList } from '../../servers/server-list.js';
import { ServerRebalancer } from '../../servers/server-rebalancer.js';
import type { NodeStorage } from '../node-storage.js';

const DEFAULT_RPC_HOLD_TIMEOUT_MS = 5_000;

interface ServerPartsDeps extends Omit<ServerDiscoveryDeps, 'servers' | 'remembered'> {
  /** Without it, the list of servers does not survive a restart. */
  readonly storage?: NodeStorage;
  readonly random: Random;
}

interface ServerParts {
  readonly servers: ServerList;
  readonly caller: ServerCaller;
  readonly discovery: ServerDiscovery;
  readonly rebalancer: ServerRebalancer;
}

/** Creates the parts with which a node finds and calls its servers. */
export function createServerParts(
  options: Pick<ClientRuntimeOptions, 'seeds' | 'seedQueries' | 'rpcHoldTimeoutMs'>,
  deps: ServerPartsDeps,
): ServerParts {
  const { rpcHoldTimeoutMs: holdTimeoutMs = DEFAULT_RPC_HOLD_TIMEOUT_MS } = options;
  const servers = new ServerList(deps);
  const file = deps.storage?.statePath('servers.json');
  const remembered = new RememberedServers(
    { file, seeds: () => [...options.seeds(), ...(options.seedQueries ?? [])] },
    deps,
  );
  return {
    servers,
    caller: new ServerCaller({ holdTimeoutMs }, { ...deps, servers }),
    discovery: new ServerDiscovery(options, { ...deps, servers, remembered }),
    rebalancer: new ServerRebalancer({ ...deps, servers }),
  };
}
