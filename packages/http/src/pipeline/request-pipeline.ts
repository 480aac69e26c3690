import type { ResolvedCaller } from '@steppe/acl';
import type { Clock } from '@steppe/runtime';
import { BackgroundWork, REQUEST_SLICER } from '@steppe/runtime/internal';
import type { AclGate } from '../access/acl-gate.js';
import { namespaceOf, withoutTargetChecks, type RequestTarget } from '../access/acl-rule.js';
import { RouteAccess } from '../access/route-access.js';
import { Turn } from '../admission/turn.js';
import type { WorkGate } from '../admission/work-gate.js';
import { apiError } from '../errors/api-error.js';
import { ErrorReplies, type ErrorRepliesDeps } from '../errors/error-replies.js';
import type { StatusError } from '../errors/error-table.js';
import type { Reply } from '../reply/reply.js';
import type { ApiCall, ReceivedCall } from '../request/api-call.js';
import { ApiRequest } from '../request/api-request.js';
import { BodyBudget } from '../request/body-budget.js';
import { validateBody } from '../request/body-validation.js';
import { BoundedCall, type BoundedCallDeps } from '../request/bounded-call.js';
import { parseCommonParameters, type CommonParameters } from '../request/common-parameters.js';
import { Query } from '../request/query.js';
import type { Destination } from '../routing/destination.js';
import { callWithParameter, guardedRoute, namesAgent } from '../routing/named-target.js';
import type { AnyHttpRoute } from '../routing/route.js';
import { routeFor, type PathMatch, type RouteTable } from '../routing/route-table.js';
import type { TargetResolver } from '../routing/target-resolver.js';
import { isBlockingQuery } from './blocking-query.js';
import { assertChecked, whileAllowed } from './checked-reply.js';
import type { AuditedRequest, RequestAdmission, RequestAuditor, RequestForwarder } from './ports.js';
import { RequestRouter, type RequestRouterOptions, type RoutableRequest } from './request-router.js';
import { whenReady } from './when-ready.js';

export interface RequestPipelineOptions extends RequestRouterOptions {
  /** Configured defaults of query parameters. A route opts in with `configurableParameter`. */
  readonly parameterDefaults?: Readonly<Record<string, string>>;
}

export interface RequestPipelineDeps extends ErrorRepliesDeps {
  readonly table: RouteTable;
  readonly gate: AclGate;
  readonly targets: TargetResolver;
  readonly relay: RequestForwarder;
  readonly audit: RequestAuditor;
  readonly admission?: RequestAdmission | undefined;
  /** Only servers have a gate. A client agent leaves overload control to them. */
  readonly work?: WorkGate | undefined;
  readonly clock: Clock;
}

/** What a request holds until its reply is ready: its audit record, the memory of its body, and its turn. */
interface RequestScope {
  readonly audited?: AuditedRequest | undefined;
  readonly bounded?: BoundedCall;
  turn?: Turn;
}

interface AuthorizedRequest extends RoutableRequest {
  readonly access: RouteAccess;
  readonly caller: ResolvedCaller | undefined;
  readonly scope: RequestScope;
}

const DEFAULT_COMMON: CommonParameters = Object.freeze(parseCommonParameters(Query.EMPTY));

/**
 * Takes every API request, whether it came by HTTP or by RPC, through these steps. The methods follow in the same order.
 *
 * 1. Check the method and the agent's role.
 * 2. Parse the common parameters, check the ACL, and parse the route's own parameters.
 * 3. Choose the agent that answers.
 * 4. Wait for a turn at the `WorkGate`.
 * 5. Forward the request, or run its handler.
 *
 * A step returns a promise only if it has to wait, so most small requests allocate none.
 */
export class RequestPipeline {
  readonly #options: RequestPipelineOptions;
  readonly #deps: RequestPipelineDeps;
  readonly #bounds: BoundedCallDeps;
  readonly #router: RequestRouter;
  readonly #errors: ErrorReplies;

  constructor(options: RequestPipelineOptions, deps: RequestPipelineDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#bounds = { budget: new BodyBudget(), clock: deps.clock };
    this.#router = new RequestRouter(options, deps.targets);
    this.#errors = new ErrorReplies(deps);
  }

  /** Returns the reply to a request. Errors become replies too, so it never throws or rejects. */
  handle(received: ReceivedCall, match: PathMatch, query: Query): Reply | Promise<Reply> {
    const route = routeFor(match, received.method);
    const call = new BoundedCall(received, route?.webSocket === true, this.#bounds);
    const audited = this.#deps.audit.begin(call, route ?? match.entry);
    if (audited !== undefined && route?.describes?.query?.['namespace'] !== undefined)
      audited.noteNamespace?.(namespaceOf(query));
    const scope = { audited, bounded: call };
    try {
      call.checkUrl();
      const reply = this.#runSteps(call, match, query, scope);
      if (!('then' in reply)) return finish(scope, reply);
      return reply.then(
        (settled) => finish(scope, settled),
        (error: unknown) => this.#finishFailed(scope, this.fail(error, call, route), route),
      );
    } catch (error) {
      return this.#finishFailed(scope, this.fail(error, call, route), route);
    }
  }

  /** Audits and answers a request that was rejected before its caller was known. */
  reject(call: ReceivedCall, match: PathMatch, error: StatusError): Reply {
    const audited = this.#deps.audit.begin(call, routeFor(match, call.method) ?? match.entry);
    this.#deps.gate.logDenial(call, '', error.message);
    const reply = this.fail(error);
    audited?.end(statusOf(reply));
    return reply;
  }

  /** Answers a request with a method that its path does not support. */
  rejectMethod(match: PathMatch): Reply {
    return this.fail(this.#methodError(match));
  }

  /** Returns the reply for an error. An agent that is not ready may report that instead of the error of a call. */
  fail(cause: unknown, call?: Pick<ApiCall, 'signal'>, route?: AnyHttpRoute): Reply {
    return this.#errors.replyTo((call && this.#deps.admission?.explain(cause)) ?? cause, call, route);
  }

  #finishFailed(scope: RequestScope, failure: Reply, route: AnyHttpRoute | undefined): Reply | Promise<Reply> {
    const { work } = this.#deps;
    const reply = finish(scope, failure);
    if (work === undefined || route === undefined || !Turn.isNeeded(work, route)) return reply;
    return work.awaitRefusal(scope.turn?.account)?.then(() => reply) ?? reply;
  }

  #runSteps(call: ApiCall, match: PathMatch, query: Query, scope: RequestScope): Reply | Promise<Reply> {
    const route = this.#checkMethodAndRole(match, call, query);
    const { configurableParameter: name } = route;
    const fallback = name === undefined ? undefined : this.#options.parameterDefaults?.[name];
    if (name !== undefined && fallback !== undefined && query.get(name) === '') {
      // The default goes into the URL, so that it also applies on the agent to which the request is forwarded.
      const completed = callWithParameter(call, name, fallback);
      return this.#runSteps(completed.call, match, completed.query, scope);
    }
    const proceed = (): Reply | Promise<Reply> =>
      whenReady(this.#parseAndAuthorize(route, call, { path: match.parameters, query }, scope), (authorized) =>
        this.#chooseAgent(authorized),
      );
    return this.#deps.admission?.admit(route)?.then(proceed) ?? proceed();
  }

  /** Step 1. @throws INVALID_METHOD, or the error of a route whose role this agent lacks */
  #checkMethodAndRole(match: PathMatch, call: ApiCall, query: Query): AnyHttpRoute {
    const route = routeFor(match, call.method);
    if (route === undefined) throw this.#methodError(match);
    // If the request names an agent, that agent must have the role, and checks it in step 5.
    if (route.answeredBy?.kind === 'agent' && namesAgent(query)) return guardedRoute(route);
    this.#requireRole(route);
    return route;
  }

  #methodError({ entry }: PathMatch): unknown {
    for (const { role } of entry.routes) {
      if (role?.beforeMethod === true && !this.#options.roles[role.needs]) return apiError(role.otherwise);
    }
    return apiError('INVALID_METHOD');
  }

  #requireRole({ role }: AnyHttpRoute): void {
    if (role !== undefined && !this.#options.roles[role.needs]) throw apiError(role.otherwise);
  }

  /** Step 2. A route with `validateFirst` has its own parameters parsed first instead of last. */
  #parseAndAuthorize(
    route: AnyHttpRoute,
    call: ApiCall,
    target: RequestTarget,
    scope: RequestScope,
  ): AuthorizedRequest | Promise<AuthorizedRequest> {
    const { audited, bounded } = scope;
    const { path, query } = target;
    const parsedFirst = route.validateFirst === true ? route.parameters?.(query, path) : undefined;
    const common =
      route.commonParameters !== true || query === Query.EMPTY ? DEFAULT_COMMON : parseCommonParameters(query);
    return whenReady(this.#checkAcl(route, call, target, audited), (caller) => {
      bounded?.chargeTo(caller);
      const parameters = route.validateFirst === true ? parsedFirst : route.parameters?.(query, path);
      const access = new RouteAccess(this.#deps.gate, { rule: route.acl, call, target, caller, audited });
      const values = {
        contract: route,
        path,
        query,
        common,
        parameters,
        agentId: '',
        caller,
        noteLogin: audited?.noteLogin,
        noteEnrollment: audited?.noteEnrollment,
      };
      const request = new ApiRequest<never>(call, values, access);
      if (audited !== undefined && route.answeredBy?.kind === 'allocation') {
        const namespace = this.#deps.targets.namespaceOfAllocation?.(route.answeredBy.id(request.parameters));
        if (namespace !== undefined) audited.noteNamespace?.(namespace);
      }
      return { route, request, call, access, caller, scope };
    });
  }

  /** Runs the part of the route's ACL rule that every agent checks, even one that only forwards the request. */
  #checkAcl(
    { acl }: AnyHttpRoute,
    call: ApiCall,
    target: RequestTarget,
    audited?: AuditedRequest,
  ): ResolvedCaller | undefined | Promise<ResolvedCaller | undefined> {
    return acl && this.#deps.gate.check(withoutTargetChecks(acl), call, target, audited?.by);
  }

  /** Step 3. */
  #chooseAgent(authorized: AuthorizedRequest): Reply | Promise<Reply> {
    return whenReady(this.#router.route(authorized), ({ to, renamed }) =>
      this.#dispatch(renamed === undefined ? authorized : { ...authorized, call: renamed }, to),
    );
  }

  /** Runs steps 4 and 5 for one destination. */
  #dispatch(authorized: AuthorizedRequest, to: Destination): Reply | Promise<Reply> {
    const { route, call, request, access } = authorized;
    // A forwarded token is left to the target agent, whose policies may be newer.
    if (to.kind === 'here' || call.token === undefined) access.precheck();
    const waiting = this.#takeTurn(authorized, to);
    // Another server may lead after the wait, so the agent is chosen again.
    if (waiting !== undefined) return waiting.then(() => this.#chooseAgent(authorized));
    const isBlocking = isBlockingQuery(route, call, request.query);
    if (to.kind !== 'here') return this.#forward(authorized, to, isBlocking);
    return isBlocking ? this.#runBlockingQuery(authorized, to.agentId) : this.#runHandler(authorized, to.agentId);
  }

  /** Step 4. Returns a promise only if the request has to wait. A request takes one turn at most. @throws SERVER_BUSY */
  #takeTurn(authorized: AuthorizedRequest, to: Destination): Promise<void> | undefined {
    const { route, request, call, access, caller, scope } = authorized;
    const { work, originOf } = this.#deps;
    if (work === undefined || scope.turn !== undefined || !Turn.isNeeded(work, route)) return undefined;
    const isForwarded = to.kind !== 'here';
    const isBuiltIn = originOf?.(route) === undefined;
    const turn = new Turn(work, { route, call, query: request.query, caller, isForwarded, isBuiltIn });
    scope.turn = turn;
    // The permissions are checked again, so that deleting a token also stops its queued requests.
    const take = (): Promise<void> | undefined => turn.take()?.then(() => access.recheck());
    if (!turn.followsBody) return take();
    scope.bounded?.delayBody(take);
    return undefined;
  }

  /** Step 5, if another agent answers. If that is a server and cannot be reached, the next one is tried. */
  #forward(
    authorized: AuthorizedRequest,
    to: Exclude<Destination, { readonly kind: 'here' }>,
    isBlocking: boolean,
  ): Promise<Reply> {
    const { route, call, request, scope } = authorized;
    let reply = this.#deps.relay.forward(call, to, scope.turn?.heldBack);
    // A server may learn of a revoked token before the target region does. Client agents have only caches.
    if (isBlocking && this.#options.roles.server) {
      reply = reply.then((received) => whenReady(this.#checkAcl(route, call, request), () => received));
    }
    if (to.kind !== 'server' || to.instead === undefined) return reply;
    const { instead } = to;
    return reply.catch(async (error: unknown) => this.#dispatch(authorized, await instead(error, call.signal)));
  }

  /**
   * Step 5, for a blocking query. If the caller's permissions change during the wait, the result is discarded and the
   * handler runs again without waiting, so that every check and filter applies the current permissions.
   */
  async #runBlockingQuery(authorized: AuthorizedRequest, agentId: string): Promise<Reply> {
    const { route, call, request, access } = authorized;
    const handled = (async (): Promise<Reply> => this.#runHandler(authorized, agentId))();
    const work = new BackgroundWork('request', `${call.method} ${route.path}`, 'blocking query');
    const reply = await handled.catch(() => undefined);
    work.end();
    // Streams have not blocked yet, and their permissions are rechecked while they run.
    if (reply?.kind === 'stream') return handled;
    // One commit can wake thousands of queries, whose replies must not all be sent in one turn of the event loop.
    await REQUEST_SLICER.next('short', request.account);
    if (!(await access.isOutdated())) return handled;
    const target = { path: request.path, query: request.query.without('index') };
    // The scope is empty, because the first run has already audited the request and charged its body.
    return this.#runHandler(await this.#parseAndAuthorize(route, call, target, {}), agentId);
  }

  /** Step 5, if this agent answers. Runs the checks that only the target agent can run, and then the handler. */
  #runHandler({ route, request, call, access }: AuthorizedRequest, agentId: string): Reply | Promise<Reply> {
    this.#requireRole(route);
    const named = agentId === '' ? request : request.as(agentId);
    const { acl } = route;
    if (acl === undefined) return validateAndHandle(route, named);
    const handle = (): Reply | Promise<Reply> =>
      whenReady(validateAndHandle(route, named), (reply) =>
        whileAllowed(assertChecked(reply, route, access, call.method), named, call),
      );
    const requires = acl.askedWhereAnswered;
    if (requires === undefined) return handle();
    return whenReady(this.#deps.gate.check({ ...acl, requires }, call, named), handle);
  }
}

function validateAndHandle(route: AnyHttpRoute, request: ApiRequest<never>): Reply | Promise<Reply> {
  return validateBody(route, request)?.then(() => route.handle(request)) ?? route.handle(request);
}

/** Releases what the request holds. The reply waits until its audit record is stored, if the audit log asks for that. */
function finish({ audited, bounded, turn }: RequestScope, reply: Reply): Reply | Promise<Reply> {
  turn?.end(reply);
  bounded?.release();
  audited?.end(statusOf(reply));
  return audited?.stored?.().then(() => reply) ?? reply;
}

const statusOf = (reply: Reply): number => ('status' in reply ? reply.status : 200);
