import type { JsonType, Shape } from '../openapi/json-schema.js';
import type { OtherContent, RouteDescription } from '../openapi/route-description.js';
import type { BodyContract } from '../request/request-body.js';
import type { AnsweredBy } from './answered-by.js';
import type { ApiRequest } from '../request/api-request.js';
import type { AclRule } from '../access/acl-rule.js';
import type { PathParameters } from '../request/path-parameters.js';
import type { Query } from '../request/query.js';
import type { Reply } from '../reply/reply.js';

export type HttpMethod = 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE' | 'OPTIONS';

/** The role that a route needs, and the error if it is missing. */
export interface RoleRule {
  readonly needs: 'server' | 'client';
  readonly otherwise: 'ROLE_MISSING' | 'SERVER_ONLY';
  /** Nomad: on some paths, a missing role is reported before an invalid method. Default false. */
  readonly beforeMethod?: boolean;
}

/**
 * A route without its handler: all that an agent needs to authorize and forward a request. The same table mounts the
 * API, drives the permission tests and documents the API. The checks run in this order: method, role, common
 * parameters, ACL, own parameters, target agent. With `validateFirst`, the own parameters are checked before the common
 * ones and the ACL, as Nomad does on some routes.
 */
export interface RouteContract<Parameters = unknown> {
  /**
   * An exact path (`/v1/agent/self`), or one with a variable segment (`/v1/node/:id/drain`), a variable part that may
   * contain slashes (`/v1/job/:id+/plan`), perhaps followed by a variable segment (`/v1/job/:id+/versions/:tag/tag`), or a
   * subtree (`/v1/agent/pprof/*`).
   */
  readonly path: string;
  /** `any` accepts every method. */
  readonly methods: readonly HttpMethod[] | 'any';
  /** Whether the route makes changes although its method is `GET`, so that its requests are audited and guarded like writes. */
  readonly mutates?: boolean;
  /**
   * Whether browsers let pages of any origin read the replies to `GET` (`cors.ts`). The route then accepts `HEAD` as
   * well, unless it `mutates`. Applies to all routes of the path. Default false.
   */
  readonly cors?: boolean;
  /** Whether replies may contain secrets, so that pages of other origins need an ACL token to read them. Default false. */
  readonly confidential?: boolean;
  /** Whether replies to `GET` hand out secrets, so that the audit log records these reads. Default false. */
  readonly revealsSecrets?: boolean;
  /**
   * Whether the route exchanges messages over a WebSocket: the messages of the client are the lines of its body, and each
   * line of the reply is a message. Default false.
   */
  readonly webSocket?: boolean;
  /** One line of documentation. */
  readonly summary: string;
  /** Parameters, body and reply, for the OpenAPI document and to validate the body. Without it, they can be anything. */
  readonly describes?: RouteDescription;
  /** The body with its decoder. `defineRoute` and `defineContract` derive `describes.body` and `validatesOwnBody` from it. */
  readonly body?: BodyContract;
  /** Whether the handler validates the body itself, for example to match keys in any case as Nomad does. Default false. */
  readonly validatesOwnBody?: boolean;
  /** The role of the agent that handles the request; for a request that names an agent, only that one needs it. */
  readonly role?: RoleRule;
  /**
   * Whether the receiving agent answers although `region` names another one, because clients add their region to every
   * request. By default, such a request is refused unless it is forwarded.
   */
  readonly ignoresRegion?: boolean;
  /** Whether to parse the common query parameters. They are ignored by default. */
  readonly commonParameters?: boolean;
  /** A query parameter whose default an agent's configuration can set, also for the requests that the agent forwards. */
  readonly configurableParameter?: string;
  /** The agent that handles the request. Default: the one that receives the request. */
  readonly answeredBy?: AnsweredBy<Parameters>;
  /** `undefined` disables the check, even for invalid tokens. */
  readonly acl: AclRule | undefined;
  /** Parses and validates this route's own parameters. */
  readonly parameters?: (query: Query, path: PathParameters) => Parameters;
  readonly validateFirst?: boolean;
}

/** A route of the HTTP API: its contract and its handler. */
export interface HttpRoute<Parameters = unknown> extends RouteContract<Parameters> {
  readonly handle: (request: ApiRequest<Parameters>) => Reply | Promise<Reply>;
}

/** A route with any parameter type, as route tables store it. */
export interface AnyHttpRoute extends Omit<HttpRoute<never>, 'parameters'> {
  readonly parameters?: (query: Query, path: PathParameters) => unknown;
}

/** Contribution point: routes of the HTTP API. If two share a method and a path, the agent does not start. */
export interface HttpRouteContribution {
  readonly routes: readonly AnyHttpRoute[];
}

/** A route whose handler knows the type of its body, unless one of the flags turns the pipeline's check off. */
type TypedRoute<Parameters, Body, IsUnchecked> = Omit<RouteContract<Parameters>, 'describes'> & {
  readonly describes?: Omit<RouteDescription, 'body'> & {
    readonly body?: JsonType<never, Body> | Shape | OtherContent;
  };
  readonly validatesOwnBody?: IsUnchecked;
  readonly webSocket?: IsUnchecked;
  readonly handle: (
    request: ApiRequest<Parameters, [IsUnchecked] extends [true] ? unknown : Body>,
  ) => Reply | Promise<Reply>;
};

/** Infers the parameter type of a route from its `parameters` function, and that of `request.json()` from `describes.body`. */
export function defineRoute<Parameters = undefined, Body = unknown, IsUnchecked extends boolean = boolean>(
  route: TypedRoute<Parameters, Body, IsUnchecked>,
): AnyHttpRoute {
  return withBodyDescription(route);
}

export function withBodyDescription<Contract extends Pick<RouteContract, 'body' | 'describes'>>(
  contract: Contract,
): Contract {
  const { body, describes } = contract;
  // Routes could have a member of this name before it had a meaning.
  if (typeof body?.read !== 'function') return contract;
  return {
    ...contract,
    describes: { ...describes, body: body.shape, ...(body.isOptional === true && { bodyIsOptional: true }) },
    validatesOwnBody: true,
  };
}
