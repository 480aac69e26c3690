import type { ApiRequest } from '../request/api-request.js';

/** Identifies an agent, without its region. Empty strings count as absent. */
export interface AgentName {
  /** `leader`, a member name with or without its region, or a server UUID. */
  readonly serverId: string;
  /** A node UUID, a prefix of one, or a node name. */
  readonly nodeId: string;
  /** Its region, on routes that do not parse the common parameters. */
  readonly region?: string;
}

/** Selects the target agent by role if the request does not name one. */
export interface AnsweredByRole {
  readonly kind: 'this-agent' | 'server' | 'region' | 'leader' | 'only-leader' | 'authoritative';
}

/**
 * Selects the agent that handles a request. Other agents forward the request, and the target agent checks the token
 * again.
 *
 * - `this-agent`: the agent that receives the request (the default).
 * - `server`: any server; a client agent forwards to one of its servers.
 * - `region`: any server of the region in the `region` parameter.
 * - `leader`: the leader of that region, or any of its servers with `stale`.
 * - `only-leader`: the leader of that region, also with `stale`.
 * - `authoritative`: the leader of the authoritative region, regardless of the `region` parameter.
 * - `chosen`: determined by a server from the request.
 * - `allocation`: the client node of an allocation.
 * - `agent`: the agent named in the parameters; `unnamed` selects this agent or a server if there is none.
 */
export type AnsweredBy<Parameters = never> =
  | AnsweredByRole
  | {
      readonly kind: 'allocation';
      /** Full id of the allocation. */
      readonly id: (parameters: Parameters) => string;
    }
  | { readonly kind: 'chosen'; readonly choose: (request: ApiRequest) => Promise<'leader' | 'authoritative'> }
  | {
      readonly kind: 'agent';
      readonly name: (parameters: Parameters) => AgentName;
      /** Reads the ID of a node from the body, if the parameters name no agent; empty if there is none. */
      readonly nodeInBody?: ((request: ApiRequest) => Promise<string>) | undefined;
      readonly unnamed: 'this-agent' | 'server';
      /** Nomad: on some routes an unknown server is a bad request. */
      readonly unknownServer?: 'TARGET_REFUSED';
      /** Whether an empty `node_id` or `server_id` counts as absent, as Nomad's clients need. By default it is refused. */
      readonly acceptsEmptyName?: boolean;
      /** Whether client agents must not forward the route, because request or reply contain secrets of servers. */
      readonly serversOnly?: boolean;
    };

export const THIS_AGENT: AnsweredByRole = { kind: 'this-agent' };
export const ANY_SERVER: AnsweredByRole = { kind: 'server' };
export const SERVER_OF_REGION: AnsweredByRole = { kind: 'region' };
export const LEADER_OF_REGION: AnsweredByRole = { kind: 'leader' };
/** For requests that followers cannot serve, not even with stale data. */
export const ONLY_LEADER_OF_REGION: AnsweredByRole = { kind: 'only-leader' };
/** For writes of data that all regions share. */
export const AUTHORITATIVE: AnsweredByRole = { kind: 'authoritative' };
