import { CsiCallNode } from '@steppe/agent-core/internal';
import { CSI_CALL_TIMEOUT_MS } from '@steppe/domain/csi/internal';
import { CsiAttachments, CsiPluginCalls } from '@steppe/region/internal';
import { ReverseSessions, RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, namedLogger, provide, Startable, token } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { NodeConnections } from '../rpc/node-connections.js';
import { NodeRelay, type RelayOf } from '../rpc/node-relay.js';

const CsiRelay = token<RelayOf<typeof CsiCallNode>>('@steppe/server-role/CsiRelay');

/** Calls to CSI plugins, and the attachments of volumes. */
export const csiAttachmentsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(CsiRelay),
    { sessions: ReverseSessions, connections: NodeConnections, rpc: RpcClient },
    (deps) => new NodeRelay(CsiCallNode, CSI_CALL_TIMEOUT_MS, deps),
  );
  bind(RpcContribution).toService(CsiRelay);
  provide(
    bind(CsiPluginCalls),
    { relay: CsiRelay, state: StateStore, clock: Clock },
    ({ relay, ...deps }) =>
      new CsiPluginCalls({ ...deps, send: (nodeId, call, options) => relay.send({ nodeId, call }, options) }),
  );
  provide(
    bind(CsiAttachments),
    { calls: CsiPluginCalls, state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new CsiAttachments(deps),
  );
  bind(Startable).toService(CsiAttachments);
});
