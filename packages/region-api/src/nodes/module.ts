import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { Leadership, StateStore } from '@steppe/state/di';
import { NodeAvailability, NodeDrainer, NodeWork } from '@steppe/region';

export const nodesModule = new ContainerModule(({ bind }) => {
  provide(bind(NodeWork), { state: StateStore, clock: Clock, random: Random }, (deps) => new NodeWork(deps));
  provide(
    bind(NodeAvailability),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new NodeAvailability(deps),
  );
  provide(
    bind(NodeDrainer),
    {
      state: StateStore,
      leadership: Leadership,
      availability: NodeAvailability,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
    },
    (deps) => new NodeDrainer(deps),
  );
  bind(Startable).toService(NodeDrainer);
});
