import { wrapDriver } from '@steppe/client';
import { DefaultRawExecDriver, RawExecDriver } from '@steppe/client/di';
import { ContainerModule, namedLogger, provide } from '@steppe/extension';

/**
 * Lets the driver `raw_exec` run only certain programs, and logs each start.
 * @param programs - absolute paths
 */
export const limitedRawExecModule = (programs: readonly string[]): ContainerModule =>
  new ContainerModule(({ rebind }) => {
    provide(
      rebind(RawExecDriver),
      { inner: DefaultRawExecDriver, logger: namedLogger('client') },
      ({ inner, logger }) =>
        wrapDriver(inner, {
          start: async (task) => {
            const { command } = task.config;
            if (typeof command !== 'string' || !programs.includes(command)) {
              throw new Error(`raw_exec may only run ${programs.join(', ')}`);
            }
            logger.info('starting program', { command, alloc_id: task.allocId });
            return inner.start(task);
          },
        }),
    );
  });
