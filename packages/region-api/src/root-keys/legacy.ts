import { HttpRouteContribution } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { SigningKeys } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { IdentityRoutes } from './identity-routes.js';

export const rootKeysLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(IdentityRoutes),
    { state: optional(StateStore), keys: optional(SigningKeys), config: AgentConfig },
    ({ state, keys, config: { server } }) =>
      new IdentityRoutes({ state: ofRole(state), keys: ofRole(keys), issuer: server.oidcIssuer }),
  );
  bind(HttpRouteContribution).toService(IdentityRoutes);
});
