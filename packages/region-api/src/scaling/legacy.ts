import { HttpRouteContribution } from '@steppe/agent-core/di';
import { StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { ScalingRoutes } from './scaling-routes.js';

export const scalingLegacy = new ContainerModule(({ bind }) => {
  provide(bind(ScalingRoutes), { reads: optional(StateReads) }, ({ reads }) => new ScalingRoutes(ofRole(reads)));
  bind(HttpRouteContribution).toService(ScalingRoutes);
});
