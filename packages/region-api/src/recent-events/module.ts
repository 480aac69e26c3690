import { serverDir } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { RecentEvents } from '@steppe/region/internal';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { RECENT_EVENTS_API } from './contract.js';
import { RecentEventHandlers } from './handlers.js';

export const recentEventsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(RecentEvents),
    { config: AgentConfig, state: StateStore, clock: Clock, logger: namedLogger('nomad') },
    ({ config, ...deps }) => new RecentEvents(serverDir(config), deps),
  );
  bind(Startable).toService(RecentEvents);
  provide(bind(RECENT_EVENTS_API.handlers), { events: RecentEvents }, ({ events }) => new RecentEventHandlers(events));
});
