import { AgentIdentity } from '@steppe/agent-core/di';
import { UploadReplica } from '@steppe/region/internal';
import { UploadPeers } from '@steppe/region-api/internal';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, provide } from '@steppe/runtime/di';
import { Leadership, ServerState, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { RegionServers } from '../cluster/region-servers.js';
import { RpcUploadPeers } from '../cluster/rpc-upload-peers.js';
import { ServerPeers } from '../cluster/server-peers.js';
import { uploadEndpoints } from '../rpc/upload-endpoints.js';

/** The transfer of uploads between servers, and to nodes. */
export const uploadTransferModule = new ContainerModule(({ bind }) => {
  provide(
    bind(UploadPeers),
    {
      identity: AgentIdentity,
      servers: RegionServers,
      peers: ServerPeers,
      leadership: Leadership,
      storage: ServerState,
      rpc: RpcClient,
    },
    (deps) => new RpcUploadPeers(deps),
  );
  provide(bind(RpcContribution), { replica: UploadReplica, state: StateStore, clock: Clock }, uploadEndpoints);
});
