import { CallerWatch } from '@steppe/acl';
import { TokenResolver, TokenResolverOptions } from '@steppe/acl/di';
import { ClientRuntime } from '@steppe/client/di';
import { AgentConfig } from '@steppe/config/di';
import { AclResource } from '@steppe/extension';
import { TableErrorMapper } from '@steppe/http';
import { AclGate, MountedRoutes, checkRouteResources, WorkGate } from '@steppe/http/internal';
import { ReverseSessions, RpcClient } from '@steppe/rpc/di';
import { Clock, many, Metrics, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { ContainerModule } from 'inversify';
import { HttpApi } from '../api/http-api.js';
import { AuditLog } from '../audit/audit-log.js';
import { ApiRelay } from '../relay/api-relay.js';
import { RelayedRequestHandler } from '../relay/relayed-request-handler.js';
import { AGENT_ERRORS } from '../routes/errors.js';
import {
  AgentIdentity,
  ClientCertificateCheck,
  DefaultHttpErrorMapper,
  ErrorTable,
  ExpressApp,
  ExpressContribution,
  HttpErrorMapper,
  HttpListenerSwitch,
  HttpRouteContribution,
  Reloadable,
  RequestAdmission,
  TargetResolver,
  StalledAgents,
  TokenSubstitution,
} from './tokens.js';
import { AddedServices } from './wiring/added-services.js';

/** The HTTP API: authorization, errors, forwarding and the audit log. */
export const httpModule = new ContainerModule(({ bind }) => {
  provide(bind(TokenResolverOptions), { config: AgentConfig }, ({ config }) => ({
    aclEnabled: config.acl.enabled === true,
  }));
  provide(bind(DefaultHttpErrorMapper), { tables: many(ErrorTable) }, ({ tables }) => new TableErrorMapper(tables));
  bind(ErrorTable).toConstantValue(AGENT_ERRORS);
  bind(HttpErrorMapper).toService(DefaultHttpErrorMapper);
  provide(
    bind(AclGate),
    { config: AgentConfig, resolver: TokenResolver, clock: Clock, logger: namedLogger('http') },
    ({ config, resolver, clock, logger }) =>
      new AclGate(
        { enableDebug: config.enableDebug },
        { resolver, watch: new CallerWatch({}, { clock, resolver }), logger: rateLimitedLogger(logger, clock) },
      ),
  );
  provide(bind(RelayedRequestHandler), {}, () => new RelayedRequestHandler());
  provide(
    bind(ApiRelay),
    {
      rpc: RpcClient,
      nodes: optional(ReverseSessions),
      nodeTokens: optional(TokenSubstitution),
      stalled: optional(StalledAgents),
      client: optional(ClientRuntime),
    },
    ({ rpc, nodes, nodeTokens, stalled, client }) =>
      new ApiRelay({ rpc, nodes, nodeTokens, stalled, knownServers: () => client?.servers() ?? [] }),
  );
  provide(bind(MountedRoutes), {}, () => new MountedRoutes());
  provide(
    bind(AuditLog),
    { config: AgentConfig, clock: Clock, logger: namedLogger('agent') },
    ({ config: { auditLog }, ...deps }) =>
      new AuditLog({ path: auditLog.enabled ? auditLog.path : undefined, waitForDisk: auditLog.waitForDisk }, deps),
  );
  bind(Startable).toService(AuditLog);
  provide(
    bind(HttpApi),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      routes: many(HttpRouteContribution),
      app: optional(ExpressApp),
      express: many(ExpressContribution),
      gate: AclGate,
      resources: many(AclResource),
      errors: HttpErrorMapper,
      errorTables: many(ErrorTable),
      targets: TargetResolver,
      relay: ApiRelay,
      relayHandler: RelayedRequestHandler,
      audit: AuditLog,
      admission: optional(RequestAdmission),
      work: optional(WorkGate),
      certificateCheck: optional(ClientCertificateCheck),
      mounted: MountedRoutes,
      added: optional(AddedServices),
      listener: optional(HttpListenerSwitch),
      clock: Clock,
      logger: namedLogger('http'),
      metrics: Metrics,
    },
    ({ config, identity, listener, resources, ...deps }) => {
      checkRouteResources(deps.routes, resources);
      return new HttpApi({ config, identity, listens: listener?.isOn ?? true }, deps);
    },
  );
  bind(Startable).toService(HttpApi);
  bind(Reloadable).toService(HttpApi);
});
