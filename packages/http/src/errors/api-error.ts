import { errorFactory, inMib, type ErrorTable } from './error-table.js';

/** Errors of the request pipeline, with the exact texts that Nomad clients match on. */
export const HTTP_ERRORS = {
  INVALID_METHOD: { status: 405, text: 'Invalid method' },
  ROLE_MISSING: { status: 501, text: 'Invalid method' },
  SERVER_ONLY: { status: 400, text: 'Server only endpoint' },
  PERMISSION_DENIED: { status: 403, text: 'Permission denied' },
  TOKEN_REFUSED: { status: 403, text: (reason: string) => reason },
  PERMISSION_UNCHECKED: {
    status: 500,
    text: (path: string) =>
      `the handler of ${path} responded without checking the caller's permissions; it must call request.authorize, request.allows or request.permissions`,
  },
  ORIGIN_REFUSED: {
    status: 403,
    text: 'Permission denied: this cross-origin request requires an ACL token, unless its origin is set as Access-Control-Allow-Origin in http_api_response_headers',
  },
  HOST_REFUSED: {
    status: 403,
    text: 'Permission denied: a browser reached its own machine through a public host name (possible DNS rebinding); use localhost, or set this origin as Access-Control-Allow-Origin in http_api_response_headers',
  },
  /** The text must stay short enough for the close frame of a WebSocket. */
  OTHER_HOST_REFUSED: {
    status: 403,
    text: 'Permission denied: other hosts need acl { enabled = true } on this agent, or acl { enabled = false } to let anybody in',
  },
  REPLY_UNWRITABLE: { status: 500, text: (reason: string) => `failed to send the response: ${reason}` },
  AGENT_NOT_RUNNING: { status: 503, level: 'warn', text: (state: string) => `the agent ${state}` },
  BODY_READ_BEFORE: {
    status: 500,
    text: 'the application has already read the request body: its body parsers must come after the agent',
  },
  BODY_EMPTY: { status: 400, text: 'Request body is empty' },
  BODY_INVALID: { status: 400, text: (reason: string) => reason },
  /** For routes of extensions. */
  BAD_REQUEST: { status: 400, text: (reason: string) => reason },
  BODY_TOO_LARGE: {
    status: 413,
    text: (limit: number) =>
      `request body too large: the limit is ${limit < 1_048_576 ? `${limit} bytes` : inMib(limit)}`,
  },
  BODY_TOO_SLOW: {
    status: 408,
    text: (seconds: number, kib: number) =>
      `request body too slow: it is ${seconds} seconds behind the minimum rate of ${kib} KiB/s`,
  },
  BODIES_FULL: {
    status: 429,
    text: (who: string, limit: number) =>
      `too many large requests at once: the limit for the bodies of ${who} is ${inMib(limit)}`,
  },
  URL_TOO_LONG: {
    status: 414,
    text: (part: string, limit: number) => `request ${part} too long: the limit is ${limit / 1_024} KiB`,
  },
  STALE_INVALID: { status: 400, text: 'Expect `true` or `false` for `stale` query string parameter' },
  PER_PAGE_INVALID: { status: 400, text: 'Expect a number for `per_page` query string parameter' },
  WAIT_INVALID: { status: 400, text: 'Invalid wait time' },
  INDEX_INVALID: { status: 400, text: 'Invalid index' },
  NO_LEADER: { status: 500, level: 'warn', text: 'No cluster leader' },
  /** Starts with the text of `NO_LEADER`, which tells clients that they may retry. */
  LEADER_UNREACHABLE: {
    status: 500,
    level: 'warn',
    text: (reason: string) => `No cluster leader is reachable, so the request was not executed: ${reason}`,
  },
  NO_SERVERS: { status: 500, level: 'warn', text: 'no servers' },
  REGION_UNKNOWN: { status: 500, level: 'debug', text: 'No path to region' },
  SERVER_UNKNOWN: { status: 500, level: 'debug', text: (server: string) => `unknown Nomad server ${server}` },
  NODE_ID_LENGTH: { status: 500, level: 'debug', text: 'node lookup failed: UUID must be 36 characters' },
  NODE_UNKNOWN: { status: 404, text: (node: string) => `Unknown node "${node}"` },
  NODE_ID_MISSING: { status: 400, text: 'No local Node and node_id not provided' },
  NODE_UNREACHABLE: { status: 404, text: 'No path to node' },
  AGENT_STALLED: {
    status: 503,
    level: 'debug',
    text: (seconds: number) =>
      `Agent is stalled: its event loop has been blocked for ${seconds}s. Its profile "block" and its stderr show where`,
  },
  NODE_VERSION_UNKNOWN: { status: 400, text: 'Unable to determine Nomad version' },
  NODE_RPC_UNSUPPORTED: { status: 400, text: 'Node does not support RPC; requires 0.8 or later' },
  ROUTE_UNKNOWN: { status: 404, text: (path: string) => `the target agent has no route for ${path}` },
  TOO_MANY_HOPS: {
    status: 500,
    text: 'too many forwarding hops: the agents disagree about which of them handles the request',
  },
  ALLOC_UNKNOWN: { status: 404, text: (id: string) => `Unknown allocation "${id}"` },
  TARGET_REFUSED: { status: 400, text: (reason: string) => reason },
  TARGETS_CONFLICT: { status: 400, text: 'Cannot target node and server simultaneously' },
  JOB_REQUEST_INVALID: { status: 400, text: (reason: string) => reason },
  FILTER_CONFLICT: { status: 400, text: 'Filter expression cannot be used with other filter parameters' },
  CAS_INVALID: { status: 400, text: (reason: string) => `Error parsing cas value: ${reason}` },
  WEB_SOCKET_MISSING: { status: 400, text: 'this endpoint requires a WebSocket upgrade' },
  OBJECT_TYPE_UNKNOWN: { status: 404, text: 'resource not found' },
  SERVER_BUSY: {
    status: 429,
    text: 'the server is overloaded, so the request was not executed: send fewer requests, and try again later',
  },
  STREAMS_FULL: { status: 429, text: (reason: string) => reason },
  READER_STALLED: {
    status: 408,
    text: (seconds: number) => `stream stalled: the client has read nothing for ${seconds} seconds`,
  },
} as const satisfies ErrorTable;

export const apiError = errorFactory(HTTP_ERRORS);

/** Carries the machine-readable error code, such as `JOB_NOT_FOUND`. */
export const ERROR_HEADER = 'X-Steppe-Error';
