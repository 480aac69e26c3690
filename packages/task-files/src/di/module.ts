import { AllocationHook, ConsulApi, TaskApi } from '@steppe/client/di';
import { machineInterfaces, templateSettings } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import { Clock, Logger, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ApiSocketHook } from '../socket/api-socket-hook.js';
import { DispatchPayloadHook } from '../payload/dispatch-payload-hook.js';
import { TemplatesHook } from '../templates/templates-hook.js';

/**
 * Binds the templates of tasks, with the settings of `client { template }`, the payloads of dispatched jobs, and the
 * sockets for the API.
 */
export const taskFilesModule = new ContainerModule(({ bind }) => {
  bind(TemplatesHook)
    .toResolvedValue(
      ({ client }: AgentConfig, api: TaskApi, clock: Clock, random: Random, consul: ConsulApi, logger: Logger) =>
        new TemplatesHook({
          settings: templateSettings(client.template),
          interfaces: machineInterfaces,
          api,
          consul,
          clock,
          random,
          logger: logger.named('client'),
        }),
      [AgentConfig, TaskApi, Clock, Random, ConsulApi, Logger],
    )
    .inSingletonScope();
  bind(AllocationHook).toService(TemplatesHook);
  bind(Startable).toResolvedValue(
    (hook: TemplatesHook): Startable => ({
      name: 'template-renderers',
      // Stops after the client node, whose templates may render until then.
      phase: 'membership',
      start: async () => undefined,
      stop: async () => hook.stop(),
    }),
    [TemplatesHook],
  );
  bind(AllocationHook).toConstantValue(new DispatchPayloadHook());
  bind(ApiSocketHook)
    .toResolvedValue((api: TaskApi) => new ApiSocketHook(api), [TaskApi])
    .inSingletonScope();
  bind(AllocationHook).toService(ApiSocketHook);
});
