import { AgentConfig } from '@steppe/config/di';
import { EventSubscriber } from '@steppe/extension';
import { StreamSlots } from '@steppe/http/internal';
import { EVENT_CURSORS, EventSubscriptions, StateEvents } from '@steppe/region/internal';
import { Clock, many, Metrics, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { Leadership, StateStore, StateTable } from '@steppe/state/di';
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
  bind(StateTable).toConstantValue(EVENT_CURSORS);
  provide(
    bind(EventSubscriptions),
    {
      subscribers: many(EventSubscriber),
      state: StateStore,
      leadership: Leadership,
      events: StateEvents,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad.event_subscriber'),
      metrics: Metrics,
    },
    (deps) => new EventSubscriptions({ ...deps, slicer: REQUEST_SLICER }),
  );
  bind(Startable).toService(EventSubscriptions);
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
