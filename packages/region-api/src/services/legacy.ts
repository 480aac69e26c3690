import { HttpRouteContribution } from '@steppe/agent-core/di';
import { StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { ServiceRoutes } from './service-routes.js';

export const servicesLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(ServiceRoutes),
    { reads: optional(StateReads), state: optional(StateStore) },
    ({ reads, state }) => new ServiceRoutes({ reads: ofRole(reads), state: ofRole(state) }),
  );
  bind(HttpRouteContribution).toService(ServiceRoutes);
});
