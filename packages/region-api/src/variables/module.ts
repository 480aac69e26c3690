import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { Leadership, StateStore } from '@steppe/state/di';
import { VariableLocks, Variables } from '@steppe/region';

export const variablesModule = new ContainerModule(({ bind }) => {
  provide(bind(Variables), { state: StateStore, clock: Clock }, (deps) => new Variables(deps));
  provide(
    bind(VariableLocks),
    { state: StateStore, leadership: Leadership, clock: Clock, random: Random, logger: namedLogger('nomad') },
    (deps) => new VariableLocks(deps),
  );
  bind(Startable).toService(VariableLocks);
});
