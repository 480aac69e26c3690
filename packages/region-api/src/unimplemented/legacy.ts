import { TokenResolverOptions } from '@steppe/acl/di';
import { HttpRouteContribution } from '@steppe/agent-core/di';
import { StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { MissingFeatureRoutes } from './missing-feature-routes.js';

export const unimplementedLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(MissingFeatureRoutes),
    { options: TokenResolverOptions, reads: optional(StateReads) },
    ({ options, reads }) => new MissingFeatureRoutes(options, ofRole(reads)),
  );
  bind(HttpRouteContribution).toService(MissingFeatureRoutes);
});
