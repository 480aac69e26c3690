import { memberName, RpcCertificates } from '@steppe/agent-core/internal';
import { AgentIdentity, Reloadable } from '@steppe/agent-core/di';
import { Membership } from '@steppe/gossip/di';
import { CaRotation, ROTATION, ServerCa, type CaReport, type Rotation } from '@steppe/region-api/internal';
import { defineRpcMethod, rpcEndpoint } from '@steppe/rpc';
import { RpcClient, RpcContribution, RpcServer } from '@steppe/rpc/di';
import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import * as v from 'valibot';
import { ServerPeers } from '../cluster/server-peers.js';
import { NodeConnections } from '../rpc/node-connections.js';

const CaReportStatus = defineRpcMethod<null, CaReport>('CA.Report', { callers: ['server'], schema: v.null() });
const CaApply = defineRpcMethod<Rotation, null>('CA.Apply', { callers: ['server'], schema: ROTATION });
const CaShare = defineRpcMethod<null, null>('CA.Share', { callers: ['server'], schema: v.null() });

/** The calls with which servers rotate their CA, and the end of the connections that depend on a removed one. */
export const caRotationModule = new ContainerModule(({ bind }) => {
  provide(
    bind(CaRotation),
    { identity: AgentIdentity, own: ServerCa, membership: Membership, peers: ServerPeers, rpc: RpcClient },
    ({ identity, peers, rpc, ...deps }) =>
      new CaRotation({
        ...deps,
        name: memberName(identity),
        region: identity.region,
        peers: () =>
          peers.alive(identity.region).map(({ member, peerAddress }) => ({
            name: member.name,
            report: () => rpc.call(peerAddress, CaReportStatus, null),
            apply: (rotation) => rpc.call(peerAddress, CaApply, rotation),
            share: () => rpc.call(peerAddress, CaShare, null),
          })),
      }),
  );
  provide(bind(RpcContribution), { own: ServerCa, rotation: CaRotation }, ({ own, rotation }) => ({
    endpoints: [
      rpcEndpoint(CaReportStatus, () => own.report()),
      rpcEndpoint(CaApply, (request) => own.apply(request).then(() => null)),
      rpcEndpoint(CaShare, () => rotation.share().then(() => null)),
    ],
  }));
  provide(
    bind(Reloadable),
    { server: RpcServer, certificates: RpcCertificates, connections: NodeConnections },
    ({ server, certificates, connections }): Reloadable => ({
      name: 'rpc-connections',
      usesTlsFiles: true,
      reload: async (config) => {
        // The order of reloads depends on how an app lists its modules.
        await certificates.reload(config);
        await connections.expectReconnects(() => server.closeUntrusted());
      },
    }),
  );
});
