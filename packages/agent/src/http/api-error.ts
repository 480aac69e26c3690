import { goQuote, SteppeError } from '@steppe/domain';
import { REGION_ERRORS } from '@steppe/region';

type Text = string | ((...values: never[]) => string);
interface Row {
  readonly status: number;
  readonly text: Text;
}

const inMib = (bytes: number): string => `${Math.floor(bytes / 1_048_576)} MiB`;

/** All errors that the API itself raises, with their HTTP status and the exact text that Nomad clients match on. */
export const API_ERRORS = {
  INVALID_METHOD: { status: 405, text: 'Invalid method' },
  ROLE_MISSING: { status: 501, text: 'Invalid method' },
  SERVER_ONLY: { status: 400, text: 'Server only endpoint' },
  PERMISSION_DENIED: { status: 403, text: REGION_ERRORS.PERMISSION_DENIED },
  TOKEN_REFUSED: { status: 403, text: (reason: string) => reason },
  PERMISSION_UNCHECKED: {
    status: 500,
    text: (path: string) => `the handler of ${path} replied without checking the caller's permissions`,
  },
  ORIGIN_REFUSED: {
    status: 403,
    text: 'Permission denied: a page of another origin needs an ACL token for this request, unless Access-Control-Allow-Origin in http_api_response_headers names it',
  },
  HOST_REFUSED: {
    status: 403,
    text: 'Permission denied: a browser has reached a loopback address under a public host name; use localhost, or name this origin as Access-Control-Allow-Origin in http_api_response_headers',
  },
  REPLY_UNWRITABLE: { status: 500, text: (reason: string) => `the reply cannot be sent: ${reason}` },
  AGENT_NOT_RUNNING: { status: 503, text: (obstacle: string) => `the agent ${obstacle}` },
  BODY_READ_BEFORE: {
    status: 500,
    text: 'the application has already read the request body: its body parsers must come after the agent',
  },
  BODY_EMPTY: { status: 400, text: 'Request body is empty' },
  BODY_INVALID: { status: 400, text: (reason: string) => reason },
  BODY_TOO_LARGE: {
    status: 413,
    text: (limit: number) => `the request is too large: its body may have up to ${inMib(limit)}`,
  },
  JOB_TOO_LARGE: {
    status: 413,
    text: (limit: number) =>
      `the job is too large: its JSON and the text of its file, which is kept with it, may have up to ${inMib(limit)} together`,
  },
  JOB_GROUPS_TOO_MANY: {
    status: 400,
    text: (count: number, limit: number) =>
      `the job has ${count} groups, but may have up to ${limit}: use the count of a group, or several jobs`,
  },

  STALE_INVALID: { status: 400, text: 'Expect `true` or `false` for `stale` query string parameter' },
  PER_PAGE_INVALID: { status: 400, text: 'Expect a number for `per_page` query string parameter' },
  WAIT_INVALID: { status: 400, text: 'Invalid wait time' },
  INDEX_INVALID: { status: 400, text: 'Invalid index' },

  NO_LEADER: { status: 500, text: REGION_ERRORS.NO_LEADER },
  /** Starts with the text of `NO_LEADER`, which tells clients that they may retry. */
  LEADER_UNREACHABLE: {
    status: 500,
    text: (reason: string) => `No cluster leader can be reached, and nothing has been done: ${reason}`,
  },
  NO_SERVERS: { status: 500, text: 'no servers' },
  REGION_UNKNOWN: { status: 500, text: 'No path to region' },
  SERVER_UNKNOWN: { status: 500, text: (server: string) => `unknown Nomad server ${server}` },
  NODE_ID_LENGTH: { status: 500, text: 'node lookup failed: UUID must be 36 characters' },
  NODE_UNKNOWN: { status: 404, text: (node: string) => `Unknown node "${node}"` },
  NODE_ID_MISSING: { status: 400, text: 'No local Node and node_id not provided' },
  NODE_UNREACHABLE: { status: 404, text: 'No path to node' },
  NODE_VERSION_UNKNOWN: { status: 400, text: 'Unable to determine Nomad version' },
  NODE_RPC_UNSUPPORTED: { status: 400, text: 'Node does not support RPC; requires 0.8 or later' },
  ROUTE_UNKNOWN: { status: 404, text: (path: string) => `the agent that answers has no ${path}` },
  TOO_MANY_HOPS: { status: 500, text: 'the request was passed on too often: the agents disagree about who answers it' },
  PROFILE_PARAMETER: { status: 400, text: (parameter: string, what: string) => `${parameter} is not for ${what}` },
  PROFILE_SINCE_INVALID: { status: 400, text: (reason: string) => `invalid since: ${reason}` },
  NODE_NOT_FOUND: { status: 404, text: REGION_ERRORS.NODE_NOT_FOUND },
  ACL_DISABLED: { status: 400, text: 'ACL support disabled' },
  ACL_LATER: { status: 501, text: (what: string) => `${what} are not supported` },
  ACL_POLICY_UNKNOWN: { status: 404, text: 'ACL policy not found' },
  ACL_POLICY_NAME_MISSING: { status: 400, text: 'Missing Policy Name' },
  ACL_POLICY_NAME_MISMATCH: { status: 400, text: 'ACL policy name does not match request path' },
  ACL_TOKEN_UNKNOWN: { status: 404, text: 'ACL token not found' },
  ACL_TOKENS_UNKNOWN: { status: 400, text: REGION_ERRORS.ACL_TOKENS_UNKNOWN },
  ACL_TOKEN_ACCESSOR_MISSING: { status: 400, text: 'Missing Token Accessor' },
  ACL_TOKEN_ACCESSOR_MISMATCH: { status: 400, text: 'ACL token accessor does not match request path' },
  ACL_TOKEN_LOOKUP_FAILED: {
    status: 500,
    text: (reason: string) => `acl token lookup failed: ${reason}`,
  },
  ACL_TOKEN_DELETE_FAILED: {
    status: 400,
    text: (reason: string) => `token lookup failed: acl token lookup failed: ${reason}`,
  },
  ACL_TOKEN_UNUSABLE: { status: 500, text: (reason: string) => reason },
  ACL_TOKEN_PREFIX_INVALID: { status: 500, text: (reason: string) => `acl token lookup failed: ${reason}` },
  ACL_ONE_TIME_SECRET_MISSING: { status: 500, text: 'one-time token lookup failed: missing secret' },
  ACL_ROLE_UNKNOWN: { status: 404, text: 'ACL role not found' },
  ACL_ROLE_GONE: { status: 500, text: REGION_ERRORS.ACL_ROLE_GONE },
  ACL_ROLE_ID_MISSING: { status: 400, text: 'missing ACL role ID' },
  ACL_ROLE_NAME_MISSING: { status: 400, text: 'missing ACL role name' },
  ACL_ROLE_ID_MISMATCH: { status: 400, text: 'ACL role ID does not match request path' },
  ACL_ROLE_URI_INVALID: { status: 400, text: 'invalid URI' },
  ACL_BODY_INVALID: { status: 400, text: (reason: string) => `failed to decode request body: ${reason}` },
  ACL_EXPLAIN_INVALID: { status: 400, text: (reason: string) => reason },
  NODE_DRAINING: { status: 500, text: REGION_ERRORS.NODE_DRAINING },
  NODE_CHANGE_INVALID: { status: 400, text: (reason: string) => reason },
  OIDC_DISABLED: { status: 404, text: 'OIDC Discovery endpoint not enabled' },
  PUBLISH_TIME_INVALID: {
    status: 400,
    text: (given: string) => `invalid publish_time: strconv.ParseInt: parsing ${goQuote(given)}: invalid syntax`,
  },
  ROOT_KEY_NOT_FOUND: { status: 404, text: REGION_ERRORS.ROOT_KEY_NOT_FOUND },
  ROOT_KEY_REFUSED: { status: 400, text: REGION_ERRORS.ROOT_KEY_REFUSED },
  SIGNING_REFUSED: { status: 403, text: REGION_ERRORS.SIGNING_REFUSED },
  SIGNING_KEY_MISSING: { status: 500, text: REGION_ERRORS.SIGNING_KEY_MISSING },
  ALLOC_ID_MISSING: { status: 400, text: 'must provide a valid alloc id' },
  ALLOC_TASK_MISSING: { status: 400, text: 'must provide task name' },
  ALLOC_TASK_UNKNOWN: { status: 404, text: (task: string) => `unknown task name "${task}"` },
  ALLOC_LOG_TASK_UNKNOWN: { status: 400, text: (task: string) => `unknown task name "${task}"` },
  ALLOC_LOG_TYPE_INVALID: { status: 400, text: 'must provide log type (stdout/stderr)' },
  ALLOC_ORIGIN_INVALID: { status: 400, text: 'origin must be start or end' },
  ALLOC_PATH_MISSING: { status: 400, text: 'must provide a file name' },
  ALLOC_FILE_MISSING: { status: 400, text: (reason: string) => reason },
  ALLOC_FILE_IS_FOLDER: { status: 400, text: (path: string) => `file ${JSON.stringify(path)} is a directory` },
  ALLOC_COUNT_INVALID: {
    status: 400,
    text: (name: string, value: string) => `error parsing ${name}: ${JSON.stringify(value)} is no count of bytes`,
  },
  ALLOC_RESTART_CONFLICT: {
    status: 400,
    text: (task: string) => `TaskName must be empty with AllTasks, got ${JSON.stringify(task)}`,
  },
  ALLOC_SIGNAL_MISSING: { status: 400, text: 'must provide a signal: Signal is empty' },
  ALLOC_UNKNOWN: { status: 404, text: (id: string) => `Unknown allocation "${id}"` },
  TARGET_REFUSED: { status: 400, text: (reason: string) => reason },
  FEATURE_LATER: { status: 501, text: (what: string) => `${what} are not supported` },
  TARGETS_CONFLICT: { status: 400, text: 'Cannot target node and server simultaneously' },
  HOST_TARGETS_CONFLICT: { status: 400, text: 'Can only forward to either client node or server' },

  JOB_MISSING: { status: 400, text: 'Job must be specified' },
  JOB_ID_MISSING: { status: 400, text: "Job ID hasn't been provided" },
  JOB_ID_MISMATCH: { status: 400, text: 'Job ID does not match name' },
  JOB_PLAN_ID_MISSING: { status: 400, text: 'Job must have a valid ID' },
  JOB_PLAN_ID_MISMATCH: { status: 400, text: 'Job ID does not match' },
  JOB_INVALID: { status: 500, text: REGION_ERRORS.JOB_INVALID },
  JOB_ONLY_LAUNCHED: { status: 500, text: REGION_ERRORS.JOB_ONLY_LAUNCHED },
  JOB_SOURCE_EMPTY: { status: 400, text: 'Job spec is empty' },
  JOB_SOURCE_TOO_LARGE: {
    status: 413,
    text: (limit: number) => `the job is too large: its file and its variables may have up to ${inMib(limit)} together`,
  },
  JOB_PARSE_FAILED: { status: 400, text: REGION_ERRORS.JOB_PARSE_FAILED },
  JOB_REQUEST_INVALID: { status: 400, text: REGION_ERRORS.JOB_REQUEST_INVALID },
  JOB_NOT_FOUND: { status: 404, text: REGION_ERRORS.JOB_NOT_FOUND },
  PARAMETERIZED_JOB_NOT_FOUND: { status: 404, text: REGION_ERRORS.PARAMETERIZED_JOB_NOT_FOUND },
  JOB_VERSION_UNKNOWN: { status: 404, text: REGION_ERRORS.JOB_VERSION_UNKNOWN },
  JOB_TAG_REFUSED: { status: 400, text: REGION_ERRORS.JOB_TAG_REFUSED },
  JOB_TAG_UNKNOWN: { status: 404, text: REGION_ERRORS.JOB_TAG_UNKNOWN },
  JOB_TAG_PATH_INVALID: { status: 404, text: 'invalid job tag endpoint' },
  DEPLOYMENT_NOT_FOUND: { status: 404, text: REGION_ERRORS.DEPLOYMENT_NOT_FOUND },
  DEPLOYMENT_REFUSED: { status: 400, text: REGION_ERRORS.DEPLOYMENT_REFUSED },
  JOB_VERSIONS_NOT_FOUND: { status: 404, text: 'job versions not found' },
  JOB_COMPARISON_UNKNOWN: { status: 404, text: (reason: string) => reason },
  JOB_SOURCE_UNKNOWN: { status: 404, text: 'job source not found' },
  JOB_REVERT_REFUSED: { status: 400, text: REGION_ERRORS.JOB_REVERT_REFUSED },
  JOB_INDEX_ENFORCED: { status: 500, text: REGION_ERRORS.JOB_INDEX_ENFORCED },
  JOB_REGISTRATION_REJECTED: { status: 403, text: REGION_ERRORS.JOB_REGISTRATION_REJECTED },
  DEPLOYMENT_ID_EMPTY: { status: 400, text: 'missing deployment ID' },
  EVAL_NOT_FOUND: { status: 404, text: REGION_ERRORS.EVAL_NOT_FOUND },
  EVALS_DELETE_REFUSED: { status: 400, text: (reason: string) => reason },
  EVALS_BROKER_RUNNING: { status: 500, text: REGION_ERRORS.EVALS_BROKER_RUNNING },
  FILTER_CONFLICT: { status: 400, text: 'Filter expression cannot be used with other filter parameters' },
  ALLOC_NOT_FOUND: { status: 404, text: 'alloc not found' },
  ALLOC_TO_STOP_NOT_FOUND: { status: 404, text: REGION_ERRORS.ALLOC_TO_STOP_NOT_FOUND },
  SCHEDULER_ALGORITHM_INVALID: { status: 400, text: REGION_ERRORS.SCHEDULER_ALGORITHM_INVALID },
  CAS_INVALID: { status: 400, text: (reason: string) => `Error parsing cas value: ${reason}` },
  AUTOPILOT_CONFIG_INVALID: { status: 400, text: (reason: string) => `Error parsing autopilot config: ${reason}` },
  PEER_ADDRESS_UNSUPPORTED: {
    status: 400,
    text: 'Removing a peer by address is not supported in the current raft protocol version',
  },
  PEER_ID_MISSING: { status: 400, text: "Must specify the peer's ID to remove" },
  PEER_RUNNING: {
    status: 400,
    text: (id: string) => `server ${goQuote(id)} is running: it is removed when it stops`,
  },
  PEER_UNKNOWN: { status: 500, text: (id: string) => `id ${goQuote(id)} was not found in the Raft configuration` },
  SUCCESSOR_ADDRESS_INVALID: { status: 400, text: 'address must be in IP:port format: not an ip:port' },
  SUCCESSOR_AMBIGUOUS: { status: 400, text: 'must specify either id or address' },
  SUCCESSOR_ID_INVALID: { status: 400, text: (reason: string) => `id must be a uuid: ${reason}` },
  SUCCESSOR_MISSING: { status: 400, text: 'must specify id or address' },
  SUCCESSOR_UNKNOWN: {
    status: 400,
    text: (by: 'id' | 'address', value: string) => `${by} ${goQuote(value)} was not found in the Raft configuration`,
  },
  SUCCESSOR_UNREACHABLE: {
    status: 500,
    text: (id: string, reason: string) => `failed to transfer leadership to server ${id}: ${reason}`,
  },
  EVENT_BROKER_DISABLED: { status: 400, text: 'there are no events: server.enable_event_broker is false' },
  EVENT_TOPIC_INVALID: { status: 400, text: (reason: string) => reason },
  SEARCH_CONTEXT_UNKNOWN: { status: 400, text: REGION_ERRORS.SEARCH_CONTEXT_UNKNOWN },
  SERVICE_UNKNOWN: { status: 404, text: 'service registration not found' },
  SERVICE_NAME_MISSING: { status: 400, text: 'missing service name' },
  SERVICE_ID_MISSING: { status: 400, text: 'missing service id' },
  SERVICE_PATH_INVALID: { status: 400, text: 'invalid URI' },
  SERVICE_CHOICE_INVALID: {
    status: 400,
    text: "failed to choose services: Parameter for choose must be in form '<number>|<key>'",
  },
  WEB_SOCKET_MISSING: { status: 400, text: 'this needs a WebSocket: the request must ask for an upgrade' },
  REMOTE_EXEC_DISABLED: { status: 403, text: 'Permission denied: this node has disable_remote_exec' },
  COMMAND_INVALID: { status: 400, text: (reason: string) => reason },
  SEARCH_FUZZY_DISABLED: { status: 400, text: 'fuzzy search is not enabled' },
  SEARCH_TERM_SHORT: {
    status: 400,
    text: (least: number, term: string) =>
      `fuzzy search query must be at least ${least} characters, got ${term.length}: ${goQuote(term)}`,
  },
  NAMESPACE_NOT_FOUND: { status: 404, text: REGION_ERRORS.NAMESPACE_NOT_FOUND },
  NAMESPACE_REFUSED: { status: 400, text: REGION_ERRORS.NAMESPACE_REFUSED },
  NODE_POOL_NOT_FOUND: { status: 404, text: REGION_ERRORS.NODE_POOL_NOT_FOUND },
  NODE_POOL_REFUSED: { status: 400, text: REGION_ERRORS.NODE_POOL_REFUSED },

  JOIN_ADDRESS_MISSING: { status: 400, text: 'missing address to join' },
  SERVER_ADDRESS_MISSING: { status: 400, text: 'missing server address' },
  FORCE_LEAVE_NODE_MISSING: { status: 400, text: 'missing node to force leave' },
  PRUNE_INVALID: { status: 400, text: 'invalid prune value' },
  KEYRING_OPERATION_UNKNOWN: { status: 404, text: 'resource not found' },
  ENTERPRISE_ONLY: { status: 501, text: 'Nomad Enterprise only endpoint' },
  PAUSE_ENTERPRISE_ONLY: { status: 500, text: 'Enterprise only' },
  OBJECT_TYPE_UNKNOWN: { status: 404, text: 'resource not found' },
  PLUGIN_UNKNOWN: { status: 404, text: 'plugin not found' },
  SCALING_POLICY_UNKNOWN: { status: 404, text: 'policy not found' },
  VARIABLE_UNKNOWN: { status: 404, text: 'variable not found' },
  VARIABLE_PATH_MISSING: { status: 400, text: 'missing variable path' },
  VARIABLE_CAS_INVALID: { status: 400, text: (reason: string) => `can not parse cas: ${reason}` },
  VARIABLE_LOCK_AMBIGUOUS: { status: 400, text: 'multiple lock operations' },
  VARIABLE_LOCK_CONFLICT: { status: 400, text: "CAS can't be used with lock operations" },
  VARIABLE_LOCK_UNEXPECTED: { status: 400, text: 'variable should not contain lock definition' },
  VARIABLE_RELEASE_INVALID: { status: 400, text: "lock release operation doesn't take variable items" },
  VARIABLE_LOCKED: { status: 409, text: REGION_ERRORS.VARIABLE_LOCKED },
  VARIABLE_MISSING: { status: 404, text: REGION_ERRORS.VARIABLE_MISSING },
  VARIABLE_NOT_LOCKED: { status: 409, text: REGION_ERRORS.VARIABLE_NOT_LOCKED },
  VARIABLE_REFUSED: { status: 400, text: REGION_ERRORS.VARIABLE_REFUSED },
  ROW_REQUEST_REFUSED: { status: 400, text: REGION_ERRORS.ROW_REQUEST_REFUSED },
  ROW_UNREADABLE: { status: 500, text: REGION_ERRORS.ROW_UNREADABLE },
  VARIABLE_UNREADABLE: { status: 500, text: REGION_ERRORS.VARIABLE_UNREADABLE },
  VOLUME_UNKNOWN: { status: 404, text: 'volume not found' },
  VOLUME_REFUSED: { status: 500, text: REGION_ERRORS.VOLUME_REFUSED },
  CSI_UNSUPPORTED: { status: 501, text: 'CSI volumes are not supported' },
  SCHEDULERS_BODY_INVALID: { status: 400, text: (reason: string) => `Invalid request: ${reason}` },
  SCHEDULERS_VALUES_INVALID: { status: 400, text: 'Invalid request' },
  SNAPSHOT_UNUSABLE: { status: 400, text: (reason: string) => reason },
  EPOCH_MISMATCH: { status: 409, text: REGION_ERRORS.EPOCH_MISMATCH },
  RESTORE_RUNNING: { status: 409, text: 'another snapshot is being restored' },
  PPROF_ROOT: { status: 404, text: 'Invalid method' },
  PROMETHEUS_DISABLED: { status: 415, text: 'Prometheus is not enabled' },

  LOG_LEVEL_UNKNOWN: { status: 400, text: (level: string) => `Unknown log level: ${level}` },
  LOG_OPTION_INVALID: {
    status: 400,
    text: (option: string, reason: string) => `Unknown option for ${option}: ${reason}`,
  },
  LOG_RING_DISABLED: { status: 400, text: 'log_ring is not enabled on the agent: it has no past log to stream' },
  STREAMS_FULL: { status: 429, text: (reason: string) => reason },
  READER_STALLED: { status: 408, text: REGION_ERRORS.READER_STALLED },
  LOG_LEVEL_BODY_INVALID: { status: 400, text: (reason: string) => reason },
  EXPORT_OPTION_INVALID: {
    status: 400,
    text: (option: string, reason: string) => `Unknown value for ${option}: ${reason}`,
  },
  EXPORT_SOURCES_CONFLICT: { status: 400, text: 'Cannot target journald and nomad log file simultaneously' },
  EXPORT_SOURCE_MISSING: { status: 400, text: 'Either -service-name or -on-disk must be set' },
  EXPORT_FOLLOW_FILE: { status: 400, text: 'Cannot follow log file' },
  EXPORT_SERVICE_NAME_INVALID: { status: 422, text: (reason: string) => reason },
} as const satisfies Readonly<Record<string, Row>>;

export type ApiErrorCode = keyof typeof API_ERRORS;

export interface ApiErrorDetail {
  readonly code: ApiErrorCode;
  readonly status: number;
}

export type ApiError = SteppeError<ApiErrorDetail>;

type Values<C extends ApiErrorCode> = (typeof API_ERRORS)[C]['text'] extends (...values: infer V) => string ? V : [];

/** Creates an error from the table and fills `values` into its text. */
export function apiError<C extends ApiErrorCode>(code: C, ...values: Values<C>): ApiError {
  const { status, text } = API_ERRORS[code] as Row;
  return new SteppeError({ code, status }, typeof text === 'string' ? text : text(...(values as never[])));
}
