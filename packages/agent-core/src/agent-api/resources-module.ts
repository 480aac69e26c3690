import { AgentConfig } from '@steppe/config/di';
import { routesOf, type RouteContracts, type RouteHandlers } from '@steppe/http';
import { optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ErrorTable, HttpRouteContribution } from '../di/tokens.js';
import type { AnyResourceContract } from './resource.js';

/** Binds the routes and errors of resources. An agent without a resource's handlers forwards its requests. */
export function resourcesModule(contracts: readonly AnyResourceContract[]): ContainerModule {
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
