import { AgentIdentity } from '@steppe/agent-core/di';
import { CertificateIssuer, NodeRenewCertificate, StatusJoinEndpoint } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { Enrollment, JoinEndpoints } from '@steppe/region-api/internal';
import { rpcEndpoint } from '@steppe/rpc';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ServerPeers } from '../cluster/server-peers.js';
import { isEmbedded } from '../state/member-settings.js';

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
  provide(bind(RpcContribution), { issuer: CertificateIssuer, enrollment: Enrollment }, ({ issuer, enrollment }) => ({
    endpoints: [
      rpcEndpoint(StatusJoinEndpoint, () => issuer.joinEndpoint()),
      rpcEndpoint(NodeRenewCertificate, (request, { peer }) => enrollment.renew(request, peer.remoteAddress)),
    ],
  }));
});
