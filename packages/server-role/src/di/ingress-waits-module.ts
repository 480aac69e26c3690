import { IngressGetAppliedIndex, unlessUnknown } from '@steppe/agent-core/internal';
import { IngressWaits } from '@steppe/region/internal';
import { ReverseSessions, RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, provide, token } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { NodeConnections } from '../rpc/node-connections.js';
import { NodeRelay, type RelayOf } from '../rpc/node-relay.js';

const Relay = token<RelayOf<typeof IngressGetAppliedIndex>>('@steppe/server-role/IngressRelay');
const timeoutMs = 5_000;

/** The waits of stopping allocations for the ingress. */
export const ingressWaitsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Relay),
    { sessions: ReverseSessions, connections: NodeConnections, rpc: RpcClient },
    (deps) => new NodeRelay(IngressGetAppliedIndex, timeoutMs, deps),
  );
  bind(RpcContribution).toService(Relay);
  provide(
    bind(IngressWaits),
    { relay: Relay, state: StateStore, clock: Clock },
    ({ relay, ...deps }) =>
      new IngressWaits({
        ...deps,
        readAppliedIndex: ({ id, nodeId }) => unlessUnknown(relay.send({ nodeId, allocId: id }, { timeoutMs })),
      }),
  );
});
