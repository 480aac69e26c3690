import { TokenResolverOptions } from '@steppe/acl/di';
import { HttpRouteContribution } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { MountedRoutes } from '@steppe/http';
import { AclBootstrap, AclPolicies, AclRoles, AclTokens, OneTimeTokens, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { AclBootstrapRoutes } from './acl-bootstrap-routes.js';
import { AclExplainRoutes } from './acl-explain-routes.js';
import { AclPolicyRoutes } from './acl-policy-routes.js';
import { AclRoleRoutes } from './acl-role-routes.js';
import { AclTokenRoutes } from './acl-token-routes.js';

export const aclLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(AclBootstrapRoutes),
    { options: TokenResolverOptions, bootstrap: optional(AclBootstrap) },
    ({ options, bootstrap }) => new AclBootstrapRoutes(options, ofRole(bootstrap)),
  );
  bind(HttpRouteContribution).toService(AclBootstrapRoutes);
  provide(
    bind(AclExplainRoutes),
    { config: AgentConfig, state: optional(StateStore), mounted: MountedRoutes },
    ({ config: { acl, enableDebug }, state, mounted }) =>
      new AclExplainRoutes({ aclEnabled: acl.enabled, enableDebug }, { state: ofRole(state), mounted }),
  );
  bind(HttpRouteContribution).toService(AclExplainRoutes);
  provide(
    bind(AclPolicyRoutes),
    { options: TokenResolverOptions, reads: optional(StateReads), policies: optional(AclPolicies) },
    ({ options, reads, policies }) =>
      new AclPolicyRoutes(options, { reads: ofRole(reads), policies: ofRole(policies) }),
  );
  bind(HttpRouteContribution).toService(AclPolicyRoutes);
  provide(
    bind(AclRoleRoutes),
    { options: TokenResolverOptions, reads: optional(StateReads), roles: optional(AclRoles) },
    ({ options, reads, roles }) => new AclRoleRoutes(options, { reads: ofRole(reads), roles: ofRole(roles) }),
  );
  bind(HttpRouteContribution).toService(AclRoleRoutes);
  provide(
    bind(AclTokenRoutes),
    {
      options: TokenResolverOptions,
      reads: optional(StateReads),
      state: optional(StateStore),
      tokens: optional(AclTokens),
      oneTime: optional(OneTimeTokens),
    },
    ({ options, reads, state, tokens, oneTime }) =>
      new AclTokenRoutes(options, {
        reads: ofRole(reads),
        state: ofRole(state),
        tokens: ofRole(tokens),
        oneTime: ofRole(oneTime),
      }),
  );
  bind(HttpRouteContribution).toService(AclTokenRoutes);
});
