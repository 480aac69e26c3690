import type { LoadedExtension } from '@steppe/extension';
import { Logger, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import type { ExtensionLog } from '../process/extension-log.js';

/** Connects the logger of an extension to the agent's log when the agent starts, and logs where the extension is from. */
export const createExtensionLogModule = (
  log: ExtensionLog,
  { name, module, package: from }: LoadedExtension,
): ContainerModule =>
  new ContainerModule(({ bind }) => {
    provide(
      bind(Startable),
      { logger: Logger },
      ({ logger }): Startable => ({
        name: `log of extension ${name}`,
        phase: 'storage',
        start: async () => {
          log.connect(logger);
          const ofPackage = from === undefined ? {} : { package: from.name, version: from.version };
          logger.named('agent').info('extension loaded', { name, module, ...ofPackage });
        },
        stop: () => Promise.resolve(),
      }),
    );
  });
