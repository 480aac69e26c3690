import { ClientTokenResolver } from '@steppe/acl';
import { DefaultTokenResolver } from '@steppe/acl/di';
import { ClientRuntime } from '@steppe/client/di';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { AgentConfig } from '@steppe/config/di';
import { RpcClient } from '@steppe/rpc/di';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { ContainerModule } from 'inversify';
import { RpcAclRemote } from '@steppe/region-client';
import { ClientTargets } from '../client/client-targets.js';
import { clientClosedPorts } from '../closed-ports/client-closed-ports.js';
import { ClosedPorts } from '../closed-ports/closed-ports.js';
import { TargetResolver } from './tokens.js';

/** Services of an agent without the server role, which asks servers about the cluster. */
export const clientOnlyModule = new ContainerModule(({ bind, rebind }) => {
  provide(
    bind(TargetResolver),
    { client: ClientRuntime },
    ({ client }) =>
      new ClientTargets({
        nodeId: () => client.nodeId,
        hasAllocation: (id) => client.allocations().some(({ allocation }) => allocation.id === id),
      }),
  );
  provide(
    bind(Startable),
    { ports: ClosedPorts, client: ClientRuntime, rpc: RpcClient, clock: Clock, logger: namedLogger('agent.ports') },
    clientClosedPorts,
  );
  provide(
    rebind(DefaultTokenResolver),
    { config: AgentConfig, rpc: RpcClient, client: ClientRuntime, clock: Clock, logger: namedLogger('client.acl') },
    ({ config: { acl }, rpc, client, clock, logger }) =>
      new ClientTokenResolver(
        {
          aclEnabled: acl.enabled === true,
          tokenTtlMs: acl.tokenTtlMs,
          policyTtlMs: acl.policyTtlMs,
          roleTtlMs: acl.roleTtlMs,
        },
        {
          remote: new RpcAclRemote({ rpc, servers: () => client.servers() }),
          clock,
          logger: rateLimitedLogger(logger, clock),
        },
      ),
  );
});
