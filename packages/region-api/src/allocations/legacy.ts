import { HttpRouteContribution } from '@steppe/agent-core/di';
import { AllocationStops, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { AllocationsRoutes } from './allocations-routes.js';

export const allocationsLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(AllocationsRoutes),
    { reads: optional(StateReads), state: optional(StateStore), stops: optional(AllocationStops) },
    ({ reads, state, stops }) =>
      new AllocationsRoutes({ reads: ofRole(reads), state: ofRole(state), stops: ofRole(stops) }),
  );
  bind(HttpRouteContribution).toService(AllocationsRoutes);
});
