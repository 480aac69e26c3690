import { ServerTokenResolver } from '@steppe/acl';
import { DefaultTokenResolver, TokenResolver, TokenResolverOptions } from '@steppe/acl/di';
import { AgentIdentity } from '@steppe/agent-core/di';
import { vaultIdentitySettings, vaultSettings } from '@steppe/config/internal';
import { AgentConfig } from '@steppe/config/di';
import { Authenticator } from '@steppe/extension';
import { WorkloadTokens } from '@steppe/region';
import { AclEndpoints, FreshTokenResolver, StateAclSource } from '@steppe/region/internal';
import { RpcContribution } from '@steppe/rpc/di';
import { Clock, many, namedLogger, provide, Random } from '@steppe/runtime/di';
import { Leadership, StateEngine, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ForeignTokens } from '../authentication/foreign-tokens.js';
import { StaleStateGuard } from '../authentication/stale-state-guard.js';

/** Resolves tokens from the region's state, for this server and for client agents. */
export const authenticationModule = new ContainerModule(({ bind, rebind }) => {
  provide(
    rebind(DefaultTokenResolver),
    {
      options: TokenResolverOptions,
      state: StateStore,
      engine: StateEngine,
      leadership: Leadership,
      workloads: WorkloadTokens,
      foreign: ForeignTokens,
      clock: Clock,
    },
    ({ options, state, engine, leadership, workloads, foreign, clock }) => {
      const resolver = new ServerTokenResolver(options, {
        clock,
        source: new StateAclSource(state),
        workloads,
        foreignToken: (secret) => foreign.tokenOf(secret),
      });
      const deps = { resolver, state, engine, leadership };
      return options.aclEnabled ? new StaleStateGuard(deps) : new FreshTokenResolver(deps);
    },
  );
  provide(
    bind(ForeignTokens),
    { authenticators: many(Authenticator), state: StateStore, clock: Clock, logger: namedLogger('nomad.acl') },
    (deps) => new ForeignTokens(deps),
  );
  provide(
    bind(WorkloadTokens),
    { config: AgentConfig, identity: AgentIdentity, state: StateStore, clock: Clock, random: Random },
    ({ config, identity: { region }, ...deps }) => {
      const vaultExtraClaims = vaultIdentitySettings(vaultSettings(config)?.defaultIdentity)?.extraClaims;
      return new WorkloadTokens({ region, issuer: config.server.oidcIssuer, vaultExtraClaims }, deps);
    },
  );
  provide(bind(AclEndpoints), { resolver: TokenResolver, state: StateStore }, (deps) => new AclEndpoints(deps));
  bind(RpcContribution).toService(AclEndpoints);
});
