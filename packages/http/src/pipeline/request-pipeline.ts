import type { ResolvedCaller } from '@steppe/acl';
import type { Clock, Logger } from '@steppe/runtime';
import { BackgroundWork, REQUEST_SLICER } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { Turn } from '../admission/turn.js';
import type { WorkGate } from '../admission/work-gate.js';
import { failureLevel, rowsByCode, type HttpErrorMapper } from '../errors/error-mapper.js';
import { failureFields } from '../errors/failure-fields.js';
import { BodyBudget } from '../request/body-budget.js';
import { BoundedCall, type BoundedCallDeps } from '../request/bounded-call.js';
import type { Destination } from '../routing/destination.js';
import type { TargetQuery, TargetResolver } from '../routing/target-resolver.js';
import type { AclGate } from '../access/acl-gate.js';
import { namespaceOf, type AclRule, type RequestTarget } from '../access/acl-rule.js';
import { THIS_AGENT, type AgentName, type AnsweredBy, type AnsweredByRole } from '../routing/answered-by.js';
import type { ErrorRow, ErrorTable, StatusError } from '../errors/error-table.js';
import { apiError, ERROR_HEADER } from '../errors/api-error.js';
import { callTo, checkName, guardedRoute, namesAgent, refuseTargets, renamedCall } from '../routing/named-target.js';
import { isBlockingQuery, isRead } from './blocking-query.js';
import { plainText, type Reply } from '../reply/reply.js';
import type { ApiCall, ReceivedCall } from '../request/api-call.js';
import { ApiRequest } from '../request/api-request.js';
import { validateBody } from '../request/body-validation.js';
import { parseCommonParameters, type CommonParameters } from '../request/common-parameters.js';
import { Query } from '../request/query.js';
import { RouteAccess } from '../access/route-access.js';
import type { AnyHttpRoute } from '../routing/route.js';
import { routeFor, type PathMatch, type RouteTable } from '../routing/route-table.js';
import { assertChecked, whileAllowed } from './checked-reply.js';
import { whenReady } from './when-ready.js';
import type { AuditedRequest, RequestAdmission, RequestAuditor, RequestForwarder } from './ports.js';

export interface RequestPipelineOptions {
  readonly roles: { readonly server: boolean; readonly client: boolean };
  /** The region of this agent. Without it, every region that a request names is another one. */
  readonly region?: string;
  /** The region that owns the data shared by all regions; empty for this agent's region. */
  readonly authoritativeRegion: string;
  /** Configured defaults, by the `configurableParameter` of routes. */
  readonly parameterDefaults?: Readonly<Record<string, string>>;
}

export interface RequestPipelineDeps {
  readonly table: RouteTable;
  readonly gate: AclGate;
  readonly targets: TargetResolver;
  readonly relay: RequestForwarder;
  readonly errors: HttpErrorMapper;
  /** For their log levels, which also apply if the mapper is replaced. */
  readonly errorTables?: readonly ErrorTable[];
  readonly audit: RequestAuditor;
  readonly admission?: RequestAdmission | undefined;
  /** Absent on a client agent, which leaves it to the servers. */
  readonly work?: WorkGate | undefined;
  /** Names the extension of a route; `undefined` for a built-in one. */
  readonly originOf?: (route: AnyHttpRoute) => string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** An authorized request, before it is handled or forwarded. */
interface Exchange {
  readonly route: AnyHttpRoute;
  readonly request: ApiRequest<never>;
  readonly call: ApiCall;
  readonly access: RouteAccess;
  readonly caller: ResolvedCaller | undefined;
  readonly accounts: Accounts;
}

/** Where a request is attributed to its caller. */
interface Accounts {
  readonly audited?: AuditedRequest | undefined;
  readonly bounded?: BoundedCall;
  turn?: Turn;
}

type AgentRule = Extract<AnsweredBy, { readonly kind: 'agent' }>;

/** Says what a denied caller lacks. */
const MISSING_HEADER = 'X-Steppe-Missing-Permission';
/** Has the cause of an error whose text Nomad's clients need unchanged. */
const EXPLANATION_HEADER = 'X-Steppe-Explanation';
const MAX_EXPLANATION_LENGTH = 1_000;
const DEFAULT_COMMON: CommonParameters = Object.freeze(parseCommonParameters(Query.EMPTY));

/**
 * Processes every API request, whether received by HTTP or RPC: checks permissions, finds the target agent, and handles
 * or forwards the request. Returns synchronously if no step needs a promise.
 */
export class RequestPipeline {
  readonly #options: RequestPipelineOptions;
  readonly #deps: RequestPipelineDeps;
  readonly #bounds: BoundedCallDeps;
  readonly #errorRows: ReadonlyMap<string, ErrorRow>;

  constructor(options: RequestPipelineOptions, deps: RequestPipelineDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#errorRows = rowsByCode(deps.errorTables ?? []);
    this.#bounds = { budget: new BodyBudget(), clock: deps.clock };
  }

  /** Returns the reply of a route; errors become replies as well. Never rejects. */
  handle(received: ReceivedCall, match: PathMatch, query: Query): Reply | Promise<Reply> {
    const route = routeFor(match, received.method);
    const call = new BoundedCall(received, route?.webSocket === true, this.#bounds);
    const audited = this.#deps.audit.begin(call, route ?? match.entry);
    if (audited !== undefined && route?.describes?.query?.['namespace'] !== undefined)
      audited.noteNamespace?.(namespaceOf(query));
    const accounts = { audited, bounded: call };
    try {
      call.checkUrl();
      const reply = this.#process(call, match, query, accounts);
      if (!('then' in reply)) return finishDurably(accounts, reply);
      return reply.then(
        (settled) => finishDurably(accounts, settled),
        (error: unknown) => finishDurably(accounts, this.fail(error, call, route)),
      );
    } catch (error) {
      return finishDurably(accounts, this.fail(error, call, route));
    }
  }

  /** The reply to a request that is rejected before its caller is known. */
  reject(call: ReceivedCall, match: PathMatch, error: StatusError): Reply {
    const audited = this.#deps.audit.begin(call, routeFor(match, call.method) ?? match.entry);
    this.#deps.gate.logDenial(call, '', error.message);
    return finish({ audited }, this.fail(error));
  }

  /** The reply to a request with a method that the path does not support. */
  rejectMethod(match: PathMatch): Reply {
    return this.fail(this.#methodError(match));
  }

  /**
   * The reply for an error.
   * @param call - if its caller has disconnected, the error is expected and logged at debug level
   */
  fail(cause: unknown, call?: Pick<ApiCall, 'signal'>, route?: AnyHttpRoute): Reply {
    const error = (call && this.#deps.admission?.explain(cause)) ?? cause;
    const { status, text } = this.#deps.errors.map(error);
    if (status >= 500) {
      const level = call?.signal.aborted === true ? 'debug' : failureLevel(error, status, this.#errorRows);
      const origin = route && this.#deps.originOf?.(route);
      const fields = origin === undefined ? { error } : { origin, route: route?.path, ...failureFields(error) };
      this.#deps.logger[level]('request failed', { ...fields, code: status });
    }
    const reply = plainText(status, text);
    if (!isSteppeError(error)) return reply;
    const { missing, explanation } = error.detail as { readonly missing?: unknown; readonly explanation?: unknown };
    const denial = error.code === 'PERMISSION_DENIED' && typeof missing === 'string' && { [MISSING_HEADER]: missing };
    // An extension may have had this code first.
    const retry = error.code === 'SERVER_BUSY' && status === 429 && { 'Retry-After': '1' };
    // An explanation may quote the request, which can have characters that are invalid in a header.
    const explained = typeof explanation === 'string' && {
      [EXPLANATION_HEADER]: explanation.slice(0, MAX_EXPLANATION_LENGTH).replaceAll(/[^ -~]/g, '?'),
    };
    return { ...reply, headers: { ...reply.headers, [ERROR_HEADER]: error.code, ...denial, ...retry, ...explained } };
  }

  /** Finds the route, authorizes the caller, chooses the target agent, and dispatches the request. */
  #process(call: ApiCall, match: PathMatch, query: Query, accounts: Accounts): Reply | Promise<Reply> {
    const route = this.#supportedRoute(match, call, query);
    const { configurableParameter: name } = route;
    const fallback = name === undefined ? undefined : this.#options.parameterDefaults?.[name];
    if (name !== undefined && fallback !== undefined && query.get(name) === '') {
      const [path, search] = withParameter(call.url, name, fallback);
      return this.#process(callTo(call, `${path}?${search}`), match, new Query(search), accounts);
    }
    const proceed = (): Reply | Promise<Reply> =>
      whenReady(this.#admit(route, call, { path: match.parameters, query }, accounts), (exchange) =>
        this.#route(exchange),
      );
    return this.#deps.admission?.admit(route)?.then(proceed) ?? proceed();
  }

  /** Parses the parameters and authorizes the caller. */
  #admit(
    route: AnyHttpRoute,
    call: ApiCall,
    target: RequestTarget,
    accounts: Accounts = {},
  ): Exchange | Promise<Exchange> {
    const { audited, bounded } = accounts;
    const { query } = target;
    const early = route.validateFirst === true ? route.parameters?.(query, target.path) : undefined;
    const common =
      route.commonParameters !== true || query === Query.EMPTY ? DEFAULT_COMMON : parseCommonParameters(query);
    return whenReady(this.#authorize(route, call, target, audited), (caller) => {
      bounded?.chargeTo(caller);
      const parameters = route.validateFirst === true ? early : route.parameters?.(query, target.path);
      const { path } = target;
      const access = new RouteAccess(this.#deps.gate, { rule: route.acl, call, target, caller, audited });
      const values = {
        contract: route,
        path,
        query,
        common,
        parameters,
        agentId: '',
        noteLogin: audited?.noteLogin,
        noteEnrollment: audited?.noteEnrollment,
      };
      const request = new ApiRequest<never>(call, values, access);
      if (audited !== undefined && route.answeredBy?.kind === 'allocation') {
        const namespace = this.#deps.targets.namespaceOfAllocation?.(route.answeredBy.id(request.parameters));
        if (namespace !== undefined) audited.noteNamespace?.(namespace);
      }
      return { route, request, call, access, caller, accounts };
    });
  }

  /** @throws INVALID_METHOD, or the error of a route whose role this agent lacks */
  #supportedRoute(match: PathMatch, call: ApiCall, query: Query): AnyHttpRoute {
    const route = routeFor(match, call.method);
    if (route === undefined) throw this.#methodError(match);
    if (route.answeredBy?.kind === 'agent' && namesAgent(query)) return guardedRoute(route);
    this.#requireRole(route);
    return route;
  }

  #requireRole({ role }: AnyHttpRoute): void {
    if (role !== undefined && !this.#options.roles[role.needs]) throw apiError(role.otherwise);
  }

  /** Chooses the target agent, and dispatches the request. No parameter that selects an agent goes unheeded. */
  #route(exchange: Exchange): Reply | Promise<Reply> {
    const { route, request, call } = exchange;
    const rule: AnsweredBy = route.answeredBy ?? THIS_AGENT;
    if (rule.kind === 'agent') {
      const inBody = namesAgent(request.query) ? undefined : rule.nodeInBody?.(request);
      return inBody === undefined
        ? this.#routeToNamed(exchange, rule, rule.name(request.parameters))
        : inBody.then((nodeId) => this.#routeToNamed(exchange, rule, { nodeId, serverId: '' }));
    }
    if (request.query !== Query.EMPTY) refuseTargets(route, request.query, this.#otherRegion(request.query));
    return whenReady(this.#destination(rule, request, call), (to) => this.#dispatch(exchange, to));
  }

  #routeToNamed(exchange: Exchange, rule: AgentRule, named: AgentName): Reply | Promise<Reply> {
    const { route, call, request } = exchange;
    const { roles } = this.#options;
    const given = { region: named.region ?? request.common.region, nodeId: named.nodeId, serverId: named.serverId };
    const otherRegion = this.#otherRegion(request.query);
    if (request.query !== Query.EMPTY) checkName(route, request.query, given, otherRegion);
    if (rule.serversOnly === true && !roles.server) {
      throw apiError('TARGET_REFUSED', `client agents do not forward ${route.path}: send the request to a server`);
    }
    const isElsewhere = given.region !== '' && given.region !== this.#options.region;
    const isNamed = given.nodeId !== '' || given.serverId !== '';
    if (!isNamed && !isElsewhere) {
      const query = { nodeId: '', serverId: '', region: given.region, unnamed: rule.unnamed };
      return whenReady(this.#resolveNamed(query, rule), (to) => this.#dispatch(exchange, to));
    }
    return whenReady(isElsewhere ? given : this.#fullName(given, request), (name) => {
      const isSame = name.nodeId === given.nodeId && name.serverId === given.serverId;
      const next = { ...exchange, call: isSame ? call : renamedCall(call, name) };
      const query = { ...name, region: given.region, unnamed: isElsewhere ? 'server' : rule.unnamed } as const;
      return whenReady(this.#resolveNamed(query, rule), (to) => this.#dispatch(next, to));
    });
  }

  /** Looking up nodes by prefix or name would reveal them to callers that may not list them. */
  #fullName(name: AgentName, request: ApiRequest<never>): AgentName | Promise<AgentName> {
    const { targets } = this.#deps;
    if (targets.fullName === undefined || !namesAgent(request.query) || UUID.test(name.nodeId)) return name;
    const expand = (): AgentName => targets.fullName?.(name) ?? name;
    return name.nodeId === '' ? expand() : request.authorize('NodeRead').then(expand);
  }

  #resolveNamed(query: TargetQuery, { unknownServer }: AgentRule): Destination | Promise<Destination> {
    try {
      return this.#deps.targets.resolve(query);
    } catch (error) {
      if (unknownServer === undefined || !SERVER_ERRORS.some((code) => isSteppeError(error, code))) throw error;
      throw apiError(unknownServer, errorMessage(error));
    }
  }

  /** The requested region, unless it is that of this agent. */
  #otherRegion(query: Query): string {
    const region = query.get('region');
    return region === this.#options.region ? '' : region;
  }

  /** Runs the checks that every agent runs, including those that forward the request. */
  #authorize(
    { acl }: AnyHttpRoute,
    call: ApiCall,
    target: RequestTarget,
    audited?: AuditedRequest,
  ): ResolvedCaller | undefined | Promise<ResolvedCaller | undefined> {
    return acl && this.#deps.gate.check(withoutTargetChecks(acl), call, target, audited?.by);
  }

  /** Handles the request here, or forwards it; if a server is unreachable, tries the next one. */
  #dispatch(exchange: Exchange, to: Destination): Reply | Promise<Reply> {
    const { route, call, request } = exchange;
    // Tokens are left to the target agent, whose policies may be newer.
    if (to.kind === 'here' || call.token === undefined) exchange.access.precheck();
    const waited = this.#takeTurn(exchange, to);
    // Another server may lead by then.
    if (waited !== undefined) return waited.then(() => this.#route(exchange));
    const blocks = isBlockingQuery(route, call, request.query);
    if (to.kind === 'here')
      return blocks ? this.#runBlocking(exchange, to.agentId) : this.#runHandler(exchange, to.agentId);
    const forwarded = this.#deps.relay.forward(call, to);
    // A server may know of a revoked token before the target region does. Client agents only have caches.
    const reply = blocks && this.#options.roles.server ? this.#reauthorize(exchange, forwarded) : forwarded;
    if (to.kind !== 'server' || to.instead === undefined) return reply;
    const { instead } = to;
    return reply.catch(async (error: unknown) => this.#dispatch(exchange, await instead(error, call.signal)));
  }

  /** Returns a promise if the request has to wait before it is dispatched. @throws SERVER_BUSY */
  #takeTurn({ route, request, call, access, caller, accounts }: Exchange, to: Destination): Promise<void> | undefined {
    const { work, originOf } = this.#deps;
    if (work === undefined || accounts.turn !== undefined || !Turn.isNeeded(work, route)) return undefined;
    const [isForwarded, isBuiltIn] = [to.kind !== 'here', originOf?.(route) === undefined];
    const turn = (accounts.turn = new Turn(work, {
      route,
      call,
      query: request.query,
      caller,
      isForwarded,
      isBuiltIn,
    }));
    // Deleting a token also stops its requests that wait.
    const take = (): Promise<void> | undefined => turn.take()?.then(() => access.recheck());
    if (!turn.followsBody) return take();
    accounts.bounded?.delayBody(take);
    return undefined;
  }

  async #reauthorize({ route, call, request }: Exchange, forwarded: Promise<Reply>): Promise<Reply> {
    const reply = await forwarded;
    await this.#authorize(route, call, request);
    return reply;
  }

  /**
   * Handles a blocking query. If the caller's permissions have changed meanwhile, its reply or error is discarded and
   * the request is handled again without waiting, so that every check and filter applies the current permissions.
   */
  async #runBlocking(exchange: Exchange, agentId: string): Promise<Reply> {
    const { route, call, request, access } = exchange;
    const handled = (async (): Promise<Reply> => this.#runHandler(exchange, agentId))();
    const work = new BackgroundWork('request', `${call.method} ${route.path}`, 'blocking query');
    const reply = await handled.catch(() => undefined);
    work.end();
    // Streams have not blocked yet, and their permissions are rechecked while they run.
    if (reply?.kind === 'stream') return handled;
    // One commit can wake thousands of queries, whose replies must not all be encoded and sent in one turn.
    await REQUEST_SLICER.next('short');
    if (!(await access.isOutdated())) return handled;
    const target = { path: request.path, query: request.query.without('index') };
    return this.#runHandler(await this.#admit(route, call, target), agentId);
  }

  /** Runs the checks that only the target agent can run, then the handler. */
  #runHandler(exchange: Exchange, agentId: string): Reply | Promise<Reply> {
    const { route, request, call } = exchange;
    this.#requireRole(route);
    const named = agentId === '' ? request : request.as(agentId);
    const { acl } = route;
    const respond = (): Reply | Promise<Reply> =>
      validateBody(route, named)?.then(() => route.handle(named)) ?? route.handle(named);
    if (acl === undefined) return respond();
    const handle = (): Reply | Promise<Reply> =>
      whenReady(respond(), (reply) =>
        whileAllowed(assertChecked(reply, route, exchange.access, call.method), named, call),
      );
    const requires = acl.askedWhereAnswered;
    return requires === undefined
      ? handle()
      : whenReady(this.#deps.gate.check({ ...acl, requires }, call, named), handle);
  }

  #destination(
    rule: Exclude<AnsweredBy, AgentRule>,
    request: ApiRequest<never>,
    call: ApiCall,
  ): Destination | Promise<Destination> {
    if (rule.kind === 'this-agent') return HERE;
    const { common, parameters } = request;
    if (rule.kind === 'chosen') {
      // Only servers have the state that the choice depends on.
      if (!this.#options.roles.server) return this.#resolveByRole('leader', common);
      const stale = common.stale && isRead({}, call.method);
      return rule.choose(request).then((kind) => this.#resolveByRole(kind, { ...common, stale }));
    }
    if (rule.kind === 'allocation') {
      const allocationId = rule.id(parameters);
      const { region } = common;
      return this.#deps.targets.resolveAllocation({ allocationId, region, isPassedOn: call.hops > 0 });
    }
    return this.#resolveByRole(rule.kind, common);
  }

  /** Nomad: `region` is ignored for members of the gossip pool, and for data that all regions share. */
  #resolveByRole(
    kind: Exclude<AnsweredByRole['kind'], 'this-agent'>,
    { region, stale }: CommonParameters,
  ): Destination | Promise<Destination> {
    const regions = { server: '', authoritative: this.#options.authoritativeRegion };
    const isForLeader = kind === 'authoritative' || kind === 'only-leader' || (kind === 'leader' && !stale);
    return this.#deps.targets.resolve({
      serverId: '',
      nodeId: '',
      region: kind === 'server' || kind === 'authoritative' ? regions[kind] : region,
      unnamed: isForLeader ? 'leader' : 'server',
    });
  }

  #methodError({ entry }: PathMatch): unknown {
    for (const { role } of entry.routes) {
      if (role?.beforeMethod === true && !this.#options.roles[role.needs]) return apiError(role.otherwise);
    }
    return apiError('INVALID_METHOD');
  }
}

/** A rule without the checks that only the target agent can run. */
function withoutTargetChecks(rule: AclRule): AclRule {
  const { requires, askedWhereAnswered } = rule;
  if (askedWhereAnswered === undefined) return rule;
  return { ...rule, requires: requires.filter((requirement) => !askedWhereAnswered.includes(requirement)) };
}

function withParameter(url: string, name: string, value: string): readonly [path: string, search: string] {
  const mark = url.indexOf('?');
  const parameters = new URLSearchParams(mark === -1 ? '' : url.slice(mark + 1));
  parameters.set(name, value);
  return [mark === -1 ? url : url.slice(0, mark), parameters.toString()];
}

const HERE: Destination = Object.freeze({ kind: 'here', agentId: '' });
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const SERVER_ERRORS = ['SERVER_UNKNOWN', 'NO_LEADER', 'REGION_UNKNOWN'];

/** Also waits for the record, if the audit log asks for that. */
function finishDurably(accounts: Accounts, reply: Reply): Reply | Promise<Reply> {
  finish(accounts, reply);
  return accounts.audited?.stored?.().then(() => reply) ?? reply;
}

function finish({ audited, bounded, turn }: Accounts, reply: Reply): Reply {
  turn?.end(reply);
  bounded?.release();
  audited?.end('status' in reply ? reply.status : 200);
  return reply;
}
