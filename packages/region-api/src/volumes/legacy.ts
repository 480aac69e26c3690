import { HttpRouteContribution } from '@steppe/agent-core/di';
import { HostVolumes, StateReads } from '@steppe/region';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { VolumeRoutes } from './volume-routes.js';

export const volumesLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(VolumeRoutes),
    { reads: optional(StateReads), volumes: optional(HostVolumes) },
    ({ reads, volumes }) => new VolumeRoutes({ reads: ofRole(reads), volumes: ofRole(volumes) }),
  );
  bind(HttpRouteContribution).toService(VolumeRoutes);
});
