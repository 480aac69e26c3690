import { optional, many, provide, Random } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { Allocations } from '../alloc/allocations.js';
import { RegionGuard } from '../region/region-guard.js';
import { LocalNode } from '../runtime/local-node.js';
import { NodeSession } from '../runtime/node-session.js';
import { NodeStorage } from '../runtime/node-storage.js';
import {
  createCaller,
  createDiscovery,
  createRebalancer,
  createServerList,
  createSession,
} from '../runtime/parts/server-parts.js';
import { ServerCaller } from '../servers/server-caller.js';
import { ServerDiscovery } from '../servers/server-discovery.js';
import { ServerList } from '../servers/server-list.js';
import { ServerRebalancer } from '../servers/server-rebalancer.js';
import { systemResolver } from '../servers/system-resolver.js';
import { COMMON, HostVolumes } from './internal-tokens.js';
import { ServerFinder } from './server-finder.js';
import { AllocationHook, AllocLink, HostResolver, NodeIdentity, ServerLink } from './tokens.js';

/** Binds the server list and the node's session with the servers. */
export function bindServers(bind: Bind): void {
  bind(HostResolver).toConstantValue(systemResolver);
  provide(bind(ServerList), { random: Random }, createServerList);
  provide(bind(ServerCaller), { ...COMMON, servers: ServerList }, createCaller);
  provide(
    bind(ServerDiscovery),
    {
      ...COMMON,
      servers: ServerList,
      link: ServerLink,
      resolve: HostResolver,
      storage: NodeStorage,
      finders: many(ServerFinder),
    },
    ({ finders, ...parts }) => createDiscovery({ ...parts, finders: finders.filter((each) => each !== undefined) }),
  );
  provide(bind(ServerRebalancer), { ...COMMON, servers: ServerList, link: ServerLink }, createRebalancer);
  provide(
    bind(NodeSession),
    {
      ...COMMON,
      identity: NodeIdentity,
      storage: NodeStorage,
      link: ServerLink,
      allocLink: optional(AllocLink),
      caller: ServerCaller,
      discovery: ServerDiscovery,
      rebalancer: ServerRebalancer,
      region: RegionGuard,
      localNode: LocalNode,
      allocations: Allocations,
      hooks: many(AllocationHook),
      volumes: HostVolumes,
    },
    createSession,
  );
}
