import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { Allocations } from '../alloc/allocations.js';
import { GarbageCollector } from '../gc/garbage-collector.js';
import { RegionGuard } from '../region/region-guard.js';
import { ClientRuntimeImpl } from '../runtime/client-runtime-impl.js';
import { LocalNode } from '../runtime/local-node.js';
import { NodeSession } from '../runtime/node-session.js';
import { NodeStorage } from '../runtime/node-storage.js';
import { ServerList } from '../servers/server-list.js';
import { UsageSampler } from '../usage/usage-sampler.js';
import { bindAllocations } from './allocations.js';
import { bindDrivers } from './drivers.js';
import { bindFingerprinters } from './fingerprinters.js';
import { Shutdown } from './internal-tokens.js';
import { bindNode } from './node.js';
import { bindServers } from './servers.js';
import { ClientRuntime, ClientRuntimeOptions, DefaultClientRuntime, HostMeter, NodeIdentity } from './tokens.js';

/**
 * Binds the client runtime, its parts, fingerprinters and drivers; the assembly binds `ClientRuntimeOptions`,
 * `FingerprintOptions`, `RawExecOptions`, `ServerLink` and `AllocLink`.
 */
export const clientModule = new ContainerModule(({ bind }) => {
  bindFingerprinters(bind);
  bindDrivers(bind);
  bindNode(bind);
  bindServers(bind);
  bindAllocations(bind);

  provide(bind(Shutdown), {}, () => new AbortController());
  provide(
    bind(DefaultClientRuntime),
    {
      options: ClientRuntimeOptions,
      identity: NodeIdentity,
      storage: NodeStorage,
      servers: ServerList,
      region: RegionGuard,
      localNode: LocalNode,
      hostMeter: HostMeter,
      allocations: Allocations,
      collector: GarbageCollector,
      session: NodeSession,
      shutdown: Shutdown,
      clock: Clock,
    },
    (parts) => new ClientRuntimeImpl(parts),
  );
  bind(ClientRuntime).toService(DefaultClientRuntime);
  bind(Startable).toService(DefaultClientRuntime);
  provide(
    bind(UsageSampler),
    { allocations: Allocations, localNode: LocalNode, clock: Clock, logger: namedLogger('client') },
    ({ allocations, localNode, ...deps }) =>
      new UsageSampler({
        ...deps,
        runners: () => allocations.runners(),
        resources: () => localNode.registration?.resources,
      }),
  );
});
