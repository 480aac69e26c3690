import { Clock, many, Metrics, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ReverseLink as ReverseLinkImpl } from '../client/reverse-link.js';
import { Http2RpcClient } from '../client/rpc-client.js';
import { ReverseSessionTable } from '../server/reverse-sessions.js';
import { RpcServer as RpcServerImpl } from '../server/rpc-server.js';
import {
  NodeKeys,
  ReverseLink,
  ReverseLinkOptions,
  ReverseRpcContribution,
  ReverseSelf,
  ReverseServers,
  ReverseSessions,
  RpcClient,
  RpcClientOptions,
  RpcContribution,
  RpcSecurity,
  RpcSelf,
  RpcServer,
  RpcServerOptions,
} from './tokens.js';

/**
 * Binds `RpcClient`, which calls servers. The application must bind `RpcSelf`, `RpcSecurity` and `RpcClientOptions`.
 */
export const rpcClientModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Http2RpcClient),
    {
      options: RpcClientOptions,
      self: RpcSelf,
      security: RpcSecurity,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad.rpc'),
      metrics: Metrics,
    },
    ({ options, ...deps }) => new Http2RpcClient(options, deps),
  );
  bind(RpcClient).toService(Http2RpcClient);
  bind(Startable).toService(Http2RpcClient);
});

/**
 * Binds the RPC listener with all contributed endpoints, and the sessions on which client agents can be called. The
 * application must bind `RpcServerOptions`, `RpcSelf`, `RpcSecurity` and `NodeKeys`.
 */
export const rpcServerModule = new ContainerModule(({ bind }) => {
  provide(
    bind(RpcServer),
    {
      options: RpcServerOptions,
      contributions: many(RpcContribution),
      self: RpcSelf,
      security: RpcSecurity,
      nodeKeys: NodeKeys,
      clock: Clock,
      logger: namedLogger('nomad.rpc'),
      metrics: Metrics,
      reverseSessions: ReverseSessionTable,
    },
    ({ options, contributions, ...deps }) =>
      new RpcServerImpl(options, { ...deps, endpoints: contributions.flatMap(({ endpoints }) => endpoints) }),
  );
  // Bound separately from the listener, because its endpoints may need to know which agents are connected.
  provide(bind(ReverseSessionTable), {}, () => new ReverseSessionTable());
  bind(ReverseSessions).toService(ReverseSessionTable);
  bind(Startable).toService(RpcServer);
});

/**
 * Binds the connection on which a server calls a client agent. The application must bind `ReverseSelf`,
 * `ReverseServers`, `RpcSecurity` and `ReverseLinkOptions`.
 */
export const reverseLinkModule = new ContainerModule(({ bind }) => {
  provide(
    bind(ReverseLink),
    {
      options: ReverseLinkOptions,
      contributions: many(ReverseRpcContribution),
      self: ReverseSelf,
      servers: ReverseServers,
      security: RpcSecurity,
      clock: Clock,
      random: Random,
      logger: namedLogger('client.rpc'),
      metrics: Metrics,
    },
    ({ options, contributions, ...deps }) =>
      new ReverseLinkImpl(options, { ...deps, endpoints: contributions.flatMap(({ endpoints }) => endpoints) }),
  );
  bind(Startable).toService(ReverseLink);
});
