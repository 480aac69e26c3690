import { AGENT_READ, AGENT_WRITE } from '../access/acl-rule.js';
import { apiError } from '../errors/api-error.js';
import type { ApiCall } from '../request/api-call.js';
import { Query } from '../request/query.js';
import type { AgentName } from './answered-by.js';
import type { AnyHttpRoute } from './route.js';

const NODE_PARAMETERS = ['node_id', 'client_id'];
const TARGET_PARAMETERS = [...NODE_PARAMETERS, 'server_id'];

/** Whether a request names an agent. */
export const namesAgent = (query: Query): boolean =>
  query !== Query.EMPTY && TARGET_PARAMETERS.some((parameter) => query.all(parameter).some((value) => value !== ''));

const GUARDED = new WeakMap<AnyHttpRoute, AnyHttpRoute>();

/**
 * The route as it applies to a request that names an agent. One without a permission gets that of its method, because
 * anybody could otherwise reach every agent through any other.
 */
export function guardedRoute(route: AnyHttpRoute): AnyHttpRoute {
  if (route.acl !== undefined) return route;
  const isRead = route.methods !== 'any' && route.methods.every((method) => method === 'GET' || method === 'HEAD');
  const guarded = GUARDED.get(route) ?? { ...route, acl: isRead && route.mutates !== true ? AGENT_READ : AGENT_WRITE };
  GUARDED.set(route, guarded);
  return guarded;
}

/**
 * Refuses the parameters that select an agent on a route that cannot be forwarded to one.
 * @param otherRegion - the requested region if it is not that of this agent, otherwise empty
 * @throws TARGET_REFUSED
 */
export function refuseTargets(route: AnyHttpRoute, query: Query, otherRegion: string): void {
  const { path, describes, answeredBy: { kind } = { kind: 'this-agent' } } = route;
  // The data of a region is the same on all agents. A route without a description may give the names another meaning.
  const dependsOnAgent = (kind === 'this-agent' || kind === 'server') && describes !== undefined;
  if (!path.startsWith('/v1/agent/') && !(dependsOnAgent && /^\/(v1|debug)\//.test(path))) return;
  const isForeign = (parameter: string): boolean => query.has(parameter) && describes?.query?.[parameter] === undefined;
  const parameter = TARGET_PARAMETERS.find(isForeign);
  if (parameter !== undefined) {
    throw apiError('TARGET_REFUSED', `${path} does not accept ${parameter}: send the request to that agent`);
  }
  if (kind === 'this-agent' && otherRegion !== '' && route.ignoresRegion !== true && isForeign('region')) {
    throw apiError('TARGET_REFUSED', `${path} does not accept another region: send the request to an agent there`);
  }
}

/**
 * Checks that the name that a route has read is all that the request says about its target.
 * @throws TARGETS_CONFLICT, TARGET_REFUSED
 */
export function checkName(route: AnyHttpRoute, query: Query, name: AgentName, otherRegion: string): void {
  const { path, answeredBy: rule, role } = route;
  const valuesOf = (parameters: readonly string[]): ReadonlySet<string> =>
    new Set(parameters.flatMap((parameter) => query.all(parameter)).filter((value) => value !== ''));
  const [nodes, servers] = [valuesOf(NODE_PARAMETERS), valuesOf(['server_id'])];
  const refuse = (reason: string): never => {
    throw apiError('TARGET_REFUSED', reason);
  };
  if (nodes.size > 0 && servers.size > 0) throw apiError('TARGETS_CONFLICT');
  if (nodes.size > 1 || servers.size > 1) refuse('a request can name only one agent');
  const ignored = TARGET_PARAMETERS.find(
    (parameter) => valuesOf([parameter]).size > 0 && (parameter === 'server_id' ? name.serverId : name.nodeId) === '',
  );
  if (ignored !== undefined) refuse(`${path} does not accept ${ignored}${role ? `: it needs a ${role.needs}` : ''}`);
  if (name.nodeId !== '' || name.serverId !== '') return;
  const empty = TARGET_PARAMETERS.find((parameter) => query.has(parameter));
  // An unset variable in a script must not select the receiving agent.
  if (empty !== undefined && !(rule?.kind === 'agent' && rule.acceptsEmptyName === true)) {
    refuse(`${empty} is empty: name an agent, or omit the parameter`);
  }
  if (otherRegion !== '' && name.region !== otherRegion && route.ignoresRegion !== true) {
    refuse(`${path} needs node_id or server_id to reach another region`);
  }
}

/** A copy of a call that names its agent in full, so that the next agents need not look it up again. */
export function renamedCall(call: ApiCall, { nodeId, serverId }: AgentName): ApiCall {
  const mark = call.url.indexOf('?');
  const query = new URLSearchParams(call.url.slice(mark + 1));
  for (const parameter of TARGET_PARAMETERS) {
    if (query.getAll(parameter).some((value) => value !== '')) {
      query.set(parameter, parameter === 'server_id' ? serverId : nodeId);
    }
  }
  return callTo(call, `${call.url.slice(0, mark)}?${query.toString()}`);
}

/** A copy of a call with one query parameter set, and the query of that copy. */
export function callWithParameter(
  call: ApiCall,
  name: string,
  value: string,
): { readonly call: ApiCall; readonly query: Query } {
  const mark = call.url.indexOf('?');
  const parameters = new URLSearchParams(mark === -1 ? '' : call.url.slice(mark + 1));
  parameters.set(name, value);
  const search = parameters.toString();
  return {
    call: callTo(call, `${mark === -1 ? call.url : call.url.slice(0, mark)}?${search}`),
    query: new Query(search),
  };
}

/** Agents of 0.6.0 put this prefix before the path of a request that the next server must pass on. */
export const PASS_ON_PREFIX = '/v1/agent/pass-on';

/** A copy of a call with another path and query. */
const callTo = (call: ApiCall, url: string): ApiCall => ({
  id: call.id,
  method: call.method,
  url,
  token: call.token,
  hops: call.hops,
  connection: call.connection,
  forwardedFor: call.forwardedFor,
  signal: call.signal,
  header: (name) => call.header(name),
  body: (limits) => call.body(limits),
  bodyStream: (limits) => call.bodyStream(limits),
});
