import type { DriverSchemas } from '@steppe/domain/internal';
import type { TaskDriver } from '@steppe/extension';
import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';

/**
 * The schemas of the drivers that this server's extensions bind. Without the client role nothing else creates the drivers, and
 * they may need its services. So they are created only when a job asks for one, and a failure leaves settings unchecked.
 */
export function driverSchemas(createDrivers: () => readonly TaskDriver[], logger: Logger): DriverSchemas {
  const load = (): readonly TaskDriver[] => {
    try {
      return createDrivers();
    } catch (error) {
      const fields = { error: errorMessage(error) };
      logger.warn('cannot create the task drivers of extensions, so only nodes check their settings', fields);
      return [];
    }
  };
  let drivers: readonly TaskDriver[] | undefined;
  return (driver) => (drivers ??= load()).findLast(({ name }) => name === driver)?.configSchema;
}
