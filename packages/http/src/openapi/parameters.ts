import type { AnyHttpRoute } from '../routing/route.js';
import { FLAG, TEXT, type JsonSchema } from './json-schema.js';
import type { ParameterDescription, RouteDescription } from './route-description.js';

type Parameters = Readonly<Record<string, ParameterDescription>>;

const described = (schema: JsonSchema, description: string): ParameterDescription => ({ ...schema, description });

/** Go's durations. */
const DURATION = String.raw`^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$`;

/** The namespace of a request. */
export const NAMESPACE: Parameters = {
  namespace: described(TEXT, 'Namespace; `*` for all in lists. Default: `default`.'),
};

/** For lists of the objects of a job. */
export const ALL: Parameters = {
  all: described(FLAG, 'Whether to include those of earlier jobs with the same id.'),
};

/** The id prefix, for lists without filtering and pagination. */
export const PREFIX: Parameters = {
  prefix: described(TEXT, 'Returns only objects whose id starts with this text.'),
};

/** Selects the target agent, to which the request is forwarded. */
export const AGENT: Parameters = {
  node_id: described(TEXT, 'Node that answers: its ID, a prefix of it, or its name.'),
  server_id: described(TEXT, 'Server that answers: its name, its ID, or `leader`.'),
  client_id: described(TEXT, 'Another name for `node_id`.'),
};

const COMMON: Parameters = {
  region: described(TEXT, 'Region that answers. Default: that of the agent.'),
};

const READS: Parameters = {
  stale: described(FLAG, 'Whether any server may answer, not only the leader.'),
};

const BLOCKING: Parameters = {
  index: described({ type: 'integer', minimum: 0 }, 'Waits until the data is newer than this index.'),
  wait: described({ type: 'string', pattern: DURATION }, 'Longest time to wait, such as `60s`. Default: 5 minutes.'),
};

export const FILTER: Parameters = {
  filter: described(TEXT, 'Returns only objects that match this expression.'),
};

const PAGED: Parameters = {
  ...PREFIX,
  ...FILTER,
  per_page: described({ type: 'integer', minimum: 0 }, 'Number of objects on a page; 0 for all.'),
  next_token: described(TEXT, 'Starts at this object, which `X-Nomad-NextToken` of the previous page names.'),
  reverse: described(FLAG, 'Whether to return the newest objects first.'),
};

/** All query parameters of a route. */
export function queryOf({ commonParameters }: AnyHttpRoute, method: string, about: RouteDescription): Parameters {
  return {
    ...about.query,
    ...(commonParameters === true ? { ...COMMON, ...(method === 'GET' || about.blocks === true ? READS : {}) } : {}),
    ...(about.blocks === true ? BLOCKING : {}),
    ...(about.isPaged === true ? PAGED : {}),
  };
}
