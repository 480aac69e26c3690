import { CliCommand, type LoadedExtension } from '@steppe/extension';
import { silentLogger } from '@steppe/runtime';
import { Logger, runtimeModule } from '@steppe/runtime/di';
import { Container } from 'inversify';

/**
 * The commands that an extension binds. Nothing else is resolved, so its routes and its overrides of an agent's services
 * have no effect here.
 */
export async function resolveBoundCommands({
  modules,
}: Pick<LoadedExtension, 'modules'>): Promise<readonly CliCommand[]> {
  const container = new Container({ defaultScope: 'Singleton' });
  container.bind(Logger).toConstantValue(silentLogger);
  for (const module of [runtimeModule, ...modules]) await container.loadAsync(module);
  return container.getAllAsync(CliCommand);
}
