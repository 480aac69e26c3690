import { errorMessage, isSteppeError } from '@steppe/values';
import { apiError } from '../errors/api-error.js';
import type { ApiCall } from '../request/api-call.js';
import type { ApiRequest } from '../request/api-request.js';
import type { CommonParameters } from '../request/common-parameters.js';
import { Query } from '../request/query.js';
import { THIS_AGENT, type AgentName, type AnsweredBy, type AnsweredByRole } from '../routing/answered-by.js';
import type { Destination } from '../routing/destination.js';
import { checkName, namesAgent, refuseTargets, renamedCall } from '../routing/named-target.js';
import type { AnyHttpRoute } from '../routing/route.js';
import type { TargetQuery, TargetResolver } from '../routing/target-resolver.js';
import { isRead } from './blocking-query.js';
import { whenReady } from './when-ready.js';

export interface RequestRouterOptions {
  readonly roles: { readonly server: boolean; readonly client: boolean };
  /** The region of this agent. If it is absent, every region that a request names counts as another region. */
  readonly region?: string;
  /** The region that owns the data shared by all regions; empty for this agent's region. */
  readonly authoritativeRegion: string;
}

export interface RoutableRequest {
  readonly route: AnyHttpRoute;
  readonly request: ApiRequest<never>;
  readonly call: ApiCall;
}

export interface Routing {
  readonly to: Destination;
  /** A copy of the call with the full name of its agent, if the caller has given a prefix or another short name. */
  readonly renamed?: ApiCall | undefined;
}

type AgentRule = Extract<AnsweredBy, { readonly kind: 'agent' }>;

const HERE: Destination = Object.freeze({ kind: 'here', agentId: '' });
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const SERVER_ERRORS = ['SERVER_UNKNOWN', 'NO_LEADER', 'REGION_UNKNOWN'];

/**
 * Applies a route's `answeredBy` rule to an authorized request, and asks the `TargetResolver` where that agent is. A
 * parameter that selects an agent is either obeyed or refused, so that no request acts on the wrong agent.
 */
export class RequestRouter {
  readonly #options: RequestRouterOptions;
  readonly #targets: TargetResolver;

  constructor(options: RequestRouterOptions, targets: TargetResolver) {
    this.#options = options;
    this.#targets = targets;
  }

  /** Returns synchronously if the destination is already known. @throws TARGET_REFUSED, TARGETS_CONFLICT */
  route(routable: RoutableRequest): Routing | Promise<Routing> {
    const { route, request } = routable;
    const rule: AnsweredBy = route.answeredBy ?? THIS_AGENT;
    if (rule.kind === 'agent') {
      const inBody = namesAgent(request.query) ? undefined : rule.nodeInBody?.(request);
      return inBody === undefined
        ? this.#routeToNamed(routable, rule, rule.name(request.parameters))
        : inBody.then((nodeId) => this.#routeToNamed(routable, rule, { nodeId, serverId: '' }));
    }
    if (request.query !== Query.EMPTY) refuseTargets(route, request.query, this.#otherRegion(request.query));
    return whenReady(this.#resolveByRule(rule, routable), routingTo);
  }

  #resolveByRule(
    rule: Exclude<AnsweredBy, AgentRule>,
    { request, call }: RoutableRequest,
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
      return this.#targets.resolveAllocation({ allocationId, region: common.region, isPassedOn: call.hops > 0 });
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
    return this.#targets.resolve({
      serverId: '',
      nodeId: '',
      region: kind === 'server' || kind === 'authoritative' ? regions[kind] : region,
      unnamed: isForLeader ? 'leader' : 'server',
    });
  }

  #routeToNamed(
    { route, request, call }: RoutableRequest,
    rule: AgentRule,
    { nodeId, serverId, region = request.common.region }: AgentName,
  ): Routing | Promise<Routing> {
    const given = { nodeId, serverId, region };
    if (request.query !== Query.EMPTY) checkName(route, request.query, given, this.#otherRegion(request.query));
    if (rule.serversOnly === true && !this.#options.roles.server) {
      throw apiError('TARGET_REFUSED', `client agents do not forward ${route.path}: send the request to a server`);
    }
    if (region !== '' && region !== this.#options.region) {
      // Only the servers of the other region can look up the name.
      return whenReady(this.#resolveNamed({ nodeId, serverId, region, unnamed: 'server' }, rule), routingTo);
    }
    const { unnamed } = rule;
    if (nodeId === '' && serverId === '') {
      return whenReady(this.#resolveNamed({ nodeId, serverId, region, unnamed }, rule), routingTo);
    }
    return whenReady(this.#fullName(given, request), (name) => {
      const renamed = name.nodeId === nodeId && name.serverId === serverId ? undefined : renamedCall(call, name);
      return whenReady(this.#resolveNamed({ ...name, region, unnamed }, rule), (to) => ({ to, renamed }));
    });
  }

  /** Expands a short name. For a node, the caller must be allowed to list nodes, because the lookup reveals them. */
  #fullName(name: AgentName, request: ApiRequest<never>): AgentName | Promise<AgentName> {
    const targets = this.#targets;
    if (targets.fullName === undefined || !namesAgent(request.query) || UUID.test(name.nodeId)) return name;
    const expand = (): AgentName => targets.fullName?.(name) ?? name;
    return name.nodeId === '' ? expand() : request.authorize('NodeRead').then(expand);
  }

  #resolveNamed(query: TargetQuery, { unknownServer }: AgentRule): Destination | Promise<Destination> {
    try {
      return this.#targets.resolve(query);
    } catch (error) {
      if (unknownServer === undefined || !SERVER_ERRORS.some((code) => isSteppeError(error, code))) throw error;
      throw apiError(unknownServer, errorMessage(error));
    }
  }

  /** The requested region, or an empty string if it is this agent's own. */
  #otherRegion(query: Query): string {
    const region = query.get('region');
    return region === this.#options.region ? '' : region;
  }
}

const routingTo = (to: Destination): Routing => ({ to });
