import { ClientRuntime } from '@steppe/client/di';
import { UsageSampler, VolumeTransfers } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import { apiError } from '@steppe/http';
import { Clock, namedLogger, optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ClientAllocationRoutes } from '../routes/client/client-allocation-routes.js';
import { ClientFilesRoutes } from '../routes/client/client-files-routes.js';
import { ClientNodeRoutes } from '../routes/client/client-node-routes.js';
import { ClientUsageRoutes } from '../routes/client/client-usage-routes.js';
import { ClientVolumeRoutes } from '../routes/client/client-volume-routes.js';
import { CommandRoutes } from '../routes/client/command-routes.js';
import { TaskProfileRoutes } from '../routes/client/task-profile-routes.js';
import { PortRoutes } from '../routes/client/port-routes.js';
import { RequestLogRoutes } from '../routes/client/request-log-routes.js';
import { HttpRouteContribution } from './tokens.js';

/** `/v1/client`, on every agent; one without the client role forwards the requests. */
export const clientRoutesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(ClientFilesRoutes),
    { client: optional(ClientRuntime), clock: Clock },
    ({ client, clock }) => new ClientFilesRoutes({ client: ofRole(client), clock }),
  );
  bind(HttpRouteContribution).toService(ClientFilesRoutes);
  provide(
    bind(ClientAllocationRoutes),
    { client: optional(ClientRuntime) },
    ({ client }) => new ClientAllocationRoutes(ofRole(client)),
  );
  bind(HttpRouteContribution).toService(ClientAllocationRoutes);
  provide(
    bind(HttpRouteContribution),
    { client: optional(ClientRuntime) },
    ({ client }) => new PortRoutes(ofRole(client)),
  );
  provide(
    bind(HttpRouteContribution),
    { config: AgentConfig, client: optional(ClientRuntime), clock: Clock },
    ({ config, client, clock }) =>
      new TaskProfileRoutes({ client: ofRole(client), clock, maxSeconds: config.profiling.maxDurationMs / 1_000 }),
  );
  provide(
    bind(HttpRouteContribution),
    { client: optional(ClientRuntime), clock: Clock },
    ({ client, clock }) => new RequestLogRoutes(ofRole(client), clock),
  );
  provide(
    bind(CommandRoutes),
    { config: AgentConfig, client: optional(ClientRuntime), logger: namedLogger('http') },
    ({ config, client, logger }) =>
      new CommandRoutes({
        client: ofRole(client),
        logger,
        isDisabled: config.client.disableRemoteExec,
      }),
  );
  bind(HttpRouteContribution).toService(CommandRoutes);
  provide(bind(ClientNodeRoutes), { client: optional(ClientRuntime) }, ({ client }) => new ClientNodeRoutes(client));
  bind(HttpRouteContribution).toService(ClientNodeRoutes);
  provide(
    bind(HttpRouteContribution),
    { client: optional(ClientRuntime), sampler: optional(UsageSampler) },
    ({ client, sampler }) => new ClientUsageRoutes({ client: ofRole(client), sampler }),
  );
  provide(
    bind(HttpRouteContribution),
    { transfers: optional(VolumeTransfers) },
    ({ transfers }) => new ClientVolumeRoutes(ofRole(transfers)),
  );
});

/** Wraps a service for routes that are only reached if the agent has its role. */
function ofRole<T>(service: T | undefined): () => T {
  return () => {
    if (service === undefined) throw apiError('ROLE_MISSING');
    return service;
  };
}
