import { ClientRuntime } from '@steppe/client/di';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { SERVERS_API } from './contract.js';
import { ServerListHandlers } from './handlers.js';

export const serversModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SERVERS_API.handlers),
    { client: optional(ClientRuntime) },
    ({ client }) => new ServerListHandlers(client),
  );
});
