import { HttpRouteContribution } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { Membership } from '@steppe/gossip/di';
import { namedLogger, optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { ClusterView } from '../shared/tokens.js';
import { GossipRoutes } from './gossip-routes.js';
import { KeyringRoutes } from './keyring-routes.js';
import { MembersRoutes } from './members-routes.js';
import { MembershipRoutes } from './membership-routes.js';

export const membersLegacy = new ContainerModule(({ bind }) => {
  provide(bind(MembersRoutes), { view: optional(ClusterView) }, ({ view }) => new MembersRoutes(ofRole(view)));
  bind(HttpRouteContribution).toService(MembersRoutes);
  provide(
    bind(MembershipRoutes),
    { membership: optional(Membership), config: AgentConfig, logger: namedLogger('nomad') },
    ({ membership, config: { server }, logger }) =>
      new MembershipRoutes({
        membership: ofRole(membership),
        allowAnonymousJoin: server.allowAnonymousJoin,
        logger,
      }),
  );
  bind(HttpRouteContribution).toService(MembershipRoutes);
  provide(
    bind(GossipRoutes),
    { membership: optional(Membership) },
    ({ membership }) => new GossipRoutes(ofRole(membership)),
  );
  bind(HttpRouteContribution).toService(GossipRoutes);
  provide(
    bind(KeyringRoutes),
    { membership: optional(Membership) },
    ({ membership }) => new KeyringRoutes(ofRole(membership)),
  );
  bind(HttpRouteContribution).toService(KeyringRoutes);
});
