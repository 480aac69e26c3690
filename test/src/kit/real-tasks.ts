import { RawExecDriver } from '@steppe/client';
import { RawExecDriver as RawExecDriverToken } from '@steppe/client/di';
import { Clock } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { fileURLToPath } from 'node:url';

/** Runs tasks with the built supervisor, because only this process compiles sources on the fly. */
export const realTasksModule = new ContainerModule(({ rebind }) => {
  const built = new URL('../../../packages/client/dist/drivers/supervisor/task-supervisor.js', import.meta.url);
  rebind(RawExecDriverToken)
    .toResolvedValue(
      (clock: Clock) => new RawExecDriver({ enabled: true }, { clock, program: fileURLToPath(built) }),
      [Clock],
    )
    .inSingletonScope();
});
