import { HttpRouteContribution } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { StateEvents } from '@steppe/region';
import { Clock, optional, provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ofRole } from '../legacy/injection.js';
import { EventRoutes } from './event-routes.js';

export const eventsLegacy = new ContainerModule(({ bind }) => {
  provide(
    bind(EventRoutes),
    { config: AgentConfig, state: optional(StateStore), events: optional(StateEvents), clock: Clock },
    ({ config: { eventStream, server }, state, events, clock }) =>
      new EventRoutes(
        { ...eventStream, isEnabled: server.enableEventBroker ?? true },
        { state: ofRole(state), events: ofRole(events), clock },
      ),
  );
  bind(HttpRouteContribution).toService(EventRoutes);
});
