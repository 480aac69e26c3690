import { AgentConfig } from '@steppe/config/di';
import { Profiler } from '@steppe/profiling/di';
import { Clock, namedLogger, optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ClientPauseGuard, ServerPauseGuard } from '../../di/tokens.js';
import { PROFILES_API } from './contract.js';
import { ProfileHandlers } from './handlers.js';

export const profilesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(PROFILES_API.handlers),
    {
      config: AgentConfig,
      profiler: Profiler,
      server: optional(ServerPauseGuard),
      client: optional(ClientPauseGuard),
      clock: Clock,
      logger: namedLogger('agent'),
    },
    ({ config: { dataDir }, server, client, ...deps }) =>
      // The client's guard announces the pause, so it comes last.
      new ProfileHandlers({ ...deps, directory: dataDir || undefined, guards: [server ?? [], client ?? []].flat() }),
  );
});
