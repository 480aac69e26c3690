import { AgentConfig } from '@steppe/config/di';
import { StreamSlots } from '@steppe/http/internal';
import { LogExporter, LogStream } from '@steppe/log-stream/di';
import { Clock, namedLogger, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { LOGS_API } from './contract.js';
import { LogHandlers } from './handlers.js';

export const logsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(LOGS_API.handlers),
    { config: AgentConfig, log: LogStream, exporter: LogExporter, clock: Clock, logger: namedLogger('agent') },
    ({ config, ...deps }) => new LogHandlers({ ...deps, slots: new StreamSlots('log', config.logStream) }),
  );
});
