import { CsiAttachments, CsiPluginCalls } from '@steppe/region/internal';
import { ReverseSessions, RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { CsiRelay } from '../rpc/csi-relay.js';
import { NodeConnections } from '../rpc/node-connections.js';

/** Calls to CSI plugins, and the attachments of volumes. */
export const csiAttachmentsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(CsiRelay),
    { sessions: ReverseSessions, connections: NodeConnections, rpc: RpcClient },
    (deps) => new CsiRelay(deps),
  );
  bind(RpcContribution).toService(CsiRelay);
  provide(
    bind(CsiPluginCalls),
    { relay: CsiRelay, state: StateStore, clock: Clock },
    ({ relay, ...deps }) => new CsiPluginCalls({ ...deps, send: relay.send.bind(relay) }),
  );
  provide(
    bind(CsiAttachments),
    { calls: CsiPluginCalls, state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new CsiAttachments(deps),
  );
  bind(Startable).toService(CsiAttachments);
});
