import { ErrorTable, HttpRouteContribution } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { routesOf, type RouteContracts, type RouteHandlers } from '@steppe/http';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import type { AnyResourceContract } from '../resource.js';
import { RESOURCE_CONTRACTS } from './list.js';

/** Binds the routes and errors of resources. A client agent has no handlers, and forwards the requests. */
export function contractsModule(contracts: readonly AnyResourceContract[] = RESOURCE_CONTRACTS): ContainerModule {
  return new ContainerModule(({ bind }) => {
    for (const contract of contracts) {
      bind(ErrorTable).toConstantValue(contract.errors);
      provide(
        bind(HttpRouteContribution),
        { config: AgentConfig, handlers: optional(contract.handlers) },
        ({ config, handlers }) => {
          const routes = contract.routes(config);
          if (
            config.server.enabled &&
            handlers === undefined &&
            Object.values(routes).some((route) => !('handle' in route))
          ) {
            throw new Error(
              `the resource "${contract.name}" has no handlers: a server must load the module that binds them`,
            );
          }
          return { routes: routesOf(routes, handlers as RouteHandlers<RouteContracts> | undefined) };
        },
      );
    }
  });
}
