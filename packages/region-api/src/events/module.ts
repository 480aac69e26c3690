import { AgentConfig } from '@steppe/config/di';
import { StreamSlots } from '@steppe/http';
import { StateEvents } from '@steppe/region';
import { Clock, many, provide, Startable } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { EventSource } from '../shared/tokens.js';
import { EVENTS_API } from './contract.js';
import { EventHandlers } from './handlers.js';

export const eventsModule = new ContainerModule(({ bind }) => {
  provide(
    bind<StateEvents<string>>(StateEvents),
    { state: StateStore, sources: many(EventSource) },
    ({ state, sources }) => new StateEvents(state, sources),
  );
  bind(Startable).toService(StateEvents);
  provide(
    bind(EVENTS_API.handlers),
    { config: AgentConfig, state: StateStore, events: StateEvents, clock: Clock },
    ({ config: { eventStream, server }, ...deps }) =>
      new EventHandlers({
        isEnabled: server.enableEventBroker ?? true,
        slots: new StreamSlots('event', eventStream),
        ...deps,
      }),
  );
});
