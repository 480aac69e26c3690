import { namedLogger, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ConsoleEntries } from '../../console/console-entries.js';
import { CONSOLE_API } from './contract.js';
import { ConsoleHandlers } from './handlers.js';

export const consoleModule = new ContainerModule(({ bind }) => {
  provide(
    bind(CONSOLE_API.handlers),
    { entries: ConsoleEntries, logger: namedLogger('http') },
    (deps) => new ConsoleHandlers(deps),
  );
});
