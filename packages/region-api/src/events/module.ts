import { provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { StateStore } from '@steppe/state/di';
import { StateEvents } from '@steppe/region';

export const eventsModule = new ContainerModule(({ bind }) => {
  provide(bind(StateEvents), { state: StateStore }, ({ state }) => new StateEvents(state));
  bind(Startable).toService(StateEvents);
});
