import { Clock, provide, Random } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { StateStore } from '@steppe/state/di';
import { HostVolumes } from '@steppe/region';

export const volumesModule = new ContainerModule(({ bind }) => {
  provide(bind(HostVolumes), { state: StateStore, clock: Clock, random: Random }, (deps) => new HostVolumes(deps));
});
