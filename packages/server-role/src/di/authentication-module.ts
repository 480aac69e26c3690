import { ServerTokenResolver } from '@steppe/acl';
import { DefaultTokenResolver, TokenResolver, TokenResolverOptions } from '@steppe/acl/di';
import { AgentIdentity } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { AclEndpoints, FreshTokenResolver, StateAclSource, WorkloadTokens } from '@steppe/region';
import { RpcContribution } from '@steppe/rpc/di';
import { Clock, provide, Random } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';

/** Resolves tokens from the region's state, for this server and for client agents. */
export const authenticationModule = new ContainerModule(({ bind, rebind }) => {
  provide(
    rebind(DefaultTokenResolver),
    {
      options: TokenResolverOptions,
      state: StateStore,
      leadership: Leadership,
      workloads: WorkloadTokens,
      clock: Clock,
    },
    ({ options, state, leadership, workloads, clock }) => {
      const resolver = new ServerTokenResolver(options, { clock, source: new StateAclSource(state), workloads });
      return new FreshTokenResolver({ resolver, state, leadership });
    },
  );
  provide(
    bind(WorkloadTokens),
    { config: AgentConfig, identity: AgentIdentity, state: StateStore, clock: Clock, random: Random },
    ({ config: { server }, identity: { region }, ...deps }) =>
      new WorkloadTokens({ region, issuer: server.oidcIssuer }, deps),
  );
  provide(bind(AclEndpoints), { resolver: TokenResolver, state: StateStore }, (deps) => new AclEndpoints(deps));
  bind(RpcContribution).toService(AclEndpoints);
});
