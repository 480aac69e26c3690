import { Clock, provide, Random } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { StateStore } from '@steppe/state/di';
import { AllocationStops } from '@steppe/region';

export const allocationsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(AllocationStops),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new AllocationStops(deps),
  );
});
