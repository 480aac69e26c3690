import { AgentIdentity } from '@steppe/agent-core/di';
import { CertificateIssuer, isEmbedded, NodeRenewCertificate, StatusJoinEndpoint } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { HealthWatch } from '@steppe/region/internal';
import { Enrollment, JoinEndpoints, JoinStatus } from '@steppe/region-api/internal';
import { rpcEndpoint } from '@steppe/rpc';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { provide, Random } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ServerPeers } from '../cluster/server-peers.js';
import { NodeConnections } from '../rpc/node-connections.js';
import { readEtcdClusterId } from '../state/member-settings.js';

const ASK_TIMEOUT_MS = 3_000;

/** The calls with which nodes renew their certificates, and with which the leader finds a server that issues them. */
export const enrollmentModule = new ContainerModule(({ bind }) => {
  provide(
    bind(JoinEndpoints),
    { config: AgentConfig, identity: AgentIdentity, issuer: CertificateIssuer, peers: ServerPeers, rpc: RpcClient },
    ({ config, identity, issuer, peers, rpc }) =>
      new JoinEndpoints({
        isSingleServer: isEmbedded(config),
        own: () => issuer.joinEndpoint(),
        peers: () => peers.alive(identity.region),
        ask: (address) => rpc.call(address, StatusJoinEndpoint, null, { timeoutMs: ASK_TIMEOUT_MS }),
      }),
  );
  provide(
    bind(JoinStatus),
    { config: AgentConfig, connections: NodeConnections, state: StateStore, health: HealthWatch, random: Random },
    ({ config, connections, ...deps }) =>
      new JoinStatus({
        ...deps,
        isConnected: async (id) => connections.isConnected(id) || (await connections.find(id)) !== undefined,
        etcdClusterId: () => readEtcdClusterId(config),
      }),
  );
  provide(bind(RpcContribution), { issuer: CertificateIssuer, enrollment: Enrollment }, ({ issuer, enrollment }) => ({
    endpoints: [
      rpcEndpoint(StatusJoinEndpoint, () => issuer.joinEndpoint()),
      rpcEndpoint(NodeRenewCertificate, (request, { peer }) => enrollment.renew(request, peer.remoteAddress)),
    ],
  }));
});
