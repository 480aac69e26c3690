import { fileInEffect } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import type {
  ErrorTable,
  ExpressContribution,
  HttpErrorMapper,
  HttpRouteContribution,
  ReplyHeaders,
  RequestHandler,
  TargetResolver,
} from '@steppe/http';
import {
  ApiDispatcher,
  ExpressHost,
  HostedUpgrades,
  HttpListener,
  LateLayers,
  loadTlsOptions,
  MiddlewareWatch,
  MountedApi,
  OriginGuard,
  ParseErrors,
  RequestPipeline,
  RouteTable,
  WebSocketCalls,
  type AclGate,
  type MountedRoutes,
  type RequestAdmission,
  type TlsSettings,
  type WorkGate,
} from '@steppe/http/internal';
import type { Clock, Logger, Metrics, Phase, Startable } from '@steppe/runtime';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Express } from 'express';
import { validateHeaderName, validateHeaderValue } from 'node:http';
import type { TLSSocket } from 'node:tls';
import type { AuditLog } from '../audit/audit-log.js';
import type { AddedServices } from '../di/wiring/added-services.js';
import type { AgentIdentity } from '../identity/agent-identity.js';
import { OperationMeter } from '../metrics/operation-meter.js';
import type { ApiRelay } from '../relay/api-relay.js';
import type { RelayedRequestHandler } from '../relay/relayed-request-handler.js';
import type { Reloadable } from '../reload/reloader.js';
import { AddedRoutes } from './added-routes.js';
import { checkRouteCollisions } from './route-collisions.js';

/** A client agent forwards only the routes that it knows. */
const NO_ROUTE_ON_CLIENT =
  'This client agent has no such route. If an extension adds it, load the extension here too, or ask a server.';

export interface HttpApiOptions {
  readonly config: AgentConfig;
  readonly identity: AgentIdentity;
  /** Whether the agent opens HTTP addresses of its own. */
  readonly listens: boolean;
}

export interface HttpApiDeps {
  readonly routes: readonly HttpRouteContribution[];
  /** Absent on a client agent, which creates the app on first use. */
  readonly app?: Express | undefined;
  readonly express: readonly ExpressContribution[];
  readonly gate: AclGate;
  readonly errors: HttpErrorMapper;
  readonly errorTables: readonly ErrorTable[];
  readonly audit: AuditLog;
  readonly admission?: RequestAdmission | undefined;
  readonly work?: WorkGate | undefined;
  readonly certificateCheck?: ((socket: TLSSocket) => void) | undefined;
  readonly mounted: MountedRoutes;
  /** Knows which extension a contribution comes from. */
  readonly added?: AddedServices | undefined;
  readonly targets: TargetResolver;
  readonly relay: ApiRelay;
  /** Receives requests that other agents forward. */
  readonly relayHandler: RelayedRequestHandler;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * The HTTP API of an agent: the route table, its dispatcher on Express, the agent's own listener, and the handler for
 * the server of another application.
 */
export class HttpApi implements Startable, Reloadable {
  readonly name = 'http';
  readonly usesTlsFiles = true;
  readonly phase: Phase = 'listen';
  /** All mounted routes. */
  readonly table: RouteTable;
  readonly mounted: MountedApi;
  readonly upgrades: HostedUpgrades;
  readonly #late: LateLayers;
  readonly #host: ExpressHost;
  readonly #added: AddedRoutes;
  /** The routes on the Express app, which a program can serve itself while the agent is not running. */
  readonly #routes: MountedApi;
  readonly #listener: HttpListener | undefined;
  #tls: TlsSettings | undefined;

  constructor({ config, identity, listens }: HttpApiOptions, deps: HttpApiDeps) {
    const { clock, metrics, gate, errors, errorTables, targets, relay, relayHandler, audit } = deps;
    const logger = rateLimitedLogger(deps.logger, clock);
    const responseHeaders = validHeaders(config.httpApiResponseHeaders);
    this.#tls = tlsSettings(config);
    const options = {
      responseHeaders,
      aclEnabled: config.acl.enabled === true,
      isLocalOnly: config.acl.enabled === undefined,
      verifiesClients: () => this.#tls?.verifyClient === true,
    };
    const meter = new OperationMeter({ metrics, clock });
    const originOf = (contribution: object): string | undefined => deps.added?.originOf(contribution);
    const added = new AddedRoutes(options, { originOf, clock, logger, startLogger: deps.logger });
    this.#added = added;
    const onStop = (): void => {
      dispatcher.stop();
      sockets.stop();
    };
    const guarded = (handler: RequestHandler): MountedApi =>
      new MountedApi({ handler, hasRoute: (path) => table.match(path) !== undefined, onStop, clock, logger });
    this.#routes = guarded((request, response, next) => {
      if (!dispatcher.handle(request, response, this.#host.hostOf(response))) next?.();
    });
    const watch = new MiddlewareWatch({ originOf, clock, logger });
    this.#late = new LateLayers(() => table, deps.logger);
    this.#host = new ExpressHost({
      app: deps.app,
      contributions: deps.express,
      routes: this.#routes.handler,
      shortcut: (request, response) => dispatcher.handleRoute(request, response),
      notFoundText: identity.roles.server ? undefined : NO_ROUTE_ON_CLIENT,
      watch,
      late: this.#late,
      logger,
    });
    if (deps.added !== undefined)
      checkRouteCollisions(deps.routes, deps.added, (methods, path) => watch.ownersOf(methods, path));
    this.table = new RouteTable(deps.routes.map((routes) => meter.measuredRoutes(added.watched(routes))));
    const { table } = this;
    const pipeline = new RequestPipeline(
      {
        roles: identity.roles,
        region: identity.region,
        authoritativeRegion: config.server.authoritativeRegion,
        parameterDefaults: config.serviceDiscovery.onlyHealthy ? { healthy: 'true' } : {},
      },
      {
        table,
        gate,
        targets,
        relay,
        errors,
        errorTables,
        audit,
        admission: deps.admission,
        work: deps.work,
        originOf: (route) => added.originOf(route),
        clock,
        logger,
      },
    );
    relayHandler.attach({ table, pipeline });
    deps.mounted.attach(table);
    const origins = new OriginGuard(options);
    const sockets: WebSocketCalls = new WebSocketCalls({
      table,
      pipeline,
      origins,
      clock,
    });
    const dispatcher: ApiDispatcher = new ApiDispatcher(options, { table, pipeline, sockets, clock, logger, metrics });
    const { handler } = this.#host;
    this.mounted = guarded(handler);
    deps.mounted.handler = this.mounted.handler;
    this.upgrades = new HostedUpgrades({ sockets, api: this.mounted, host: this.#host, logger });
    if (!listens) return;
    const parseErrors = new ParseErrors({ responseHeaders }, { rejectMethod: (path) => dispatcher.rejectMethod(path) });
    this.#listener = new HttpListener(
      {
        hosts: config.addresses.http.split(/\s+/),
        port: config.ports.http,
        tls: this.#tls,
        maxConnectionsPerClient: config.limits.httpMaxConnsPerClient,
        maxConnections: totalConnections(config.limits.httpMaxConnsPerClient),
        handshakeTimeoutMs: config.limits.httpsHandshakeTimeoutMs,
      },
      {
        handler,
        onUpgrade: (request, socket, head) => {
          const isHandshake = sockets.isHandshake(request, request.url ?? '');
          if (isHandshake) sockets.begin(request, socket, head, this.mounted.handler);
          return isHandshake;
        },
        onClientCertificate: deps.certificateCheck,
        onParseError: parseErrors.respond,
        onStop,
        clock,
        logger,
        metrics,
      },
    );
  }

  get app(): Express {
    return this.#host.app;
  }

  /** The bound addresses; empty before start, and without a listener. */
  get addresses(): readonly { readonly host: string; readonly port: number }[] {
    return this.#listener?.addresses ?? [];
  }

  async start(): Promise<void> {
    this.#added.warnOfOpenRoutes();
    this.#late.start();
    // Before the listener, which accepts requests as soon as its first address is bound.
    this.#routes.start();
    try {
      await this.#listener?.start();
    } catch (error) {
      await this.#routes.stop();
      throw error;
    }
    this.mounted.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#listener?.stop(), this.mounted.stop()]);
    await this.#routes.stop();
    this.#added.stop();
  }

  /** @throws if the certificates are unusable */
  async check(config: AgentConfig): Promise<void> {
    const settings = tlsSettings(config);
    if (settings !== undefined && this.#listener !== undefined) await loadTlsOptions(settings);
  }

  /** Applies new TLS settings to new connections; the ports stay open. */
  async reload(config: AgentConfig): Promise<void> {
    const tls = tlsSettings(config);
    await this.#listener?.reloadTls(tls);
    this.#tls = tls;
  }
}

/** @throws if a configured header is invalid, which would otherwise fail every request */
function validHeaders(headers: ReplyHeaders): ReplyHeaders {
  try {
    for (const [name, value] of Object.entries(headers)) {
      validateHeaderName(name);
      validateHeaderValue(name, value);
    }
    return headers;
  } catch (error) {
    throw new Error(`http_api_response_headers: ${errorMessage(error)}`, { cause: error });
  }
}

/** One peer can have any number of addresses. Operators who raise or lift the limit for one address do so for the total too. */
const totalConnections = (perAddress: number): number | undefined =>
  perAddress === 0 ? undefined : Math.max(10_000, 10 * perAddress);

function tlsSettings({ tls, dataDir }: AgentConfig): TlsSettings | undefined {
  if (!tls.http) return undefined;
  return {
    caFile: fileInEffect(tls.caFile, dataDir),
    certFile: tls.certFile,
    keyFile: tls.keyFile,
    verifyClient: tls.verifyHttpsClient,
    minVersion: tls.tlsMinVersion,
    cipherSuites: tls.tlsCipherSuites,
  };
}
