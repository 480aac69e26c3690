import { errorFactory, type ErrorTable } from '@steppe/http';

/** Errors of `/v1/agent`, `/v1/client` and `/v1/metrics`. */
export const AGENT_ERRORS = {
  PROFILE_PARAMETER: {
    status: 400,
    text: (parameter: string, what: string) => `${parameter} is not supported for ${what}`,
  },
  PROFILE_SINCE_INVALID: { status: 400, text: (reason: string) => `invalid since: ${reason}` },
  PROFILE_DURATION_INVALID: { status: 400, text: (reason: string) => `invalid duration: ${reason}` },
  HEAP_SNAPSHOT_HARMFUL: {
    // After a 503, a proxy would try another agent.
    status: 409,
    text: (pause: string, harm: string) => `heap snapshot refused: the agent may stand still for ${pause}, and ${harm}`,
  },
  TASK_PROFILE_INVALID: {
    status: 400,
    text: (name: string, expected: string, value: string) =>
      `${name} must be ${expected}, got ${JSON.stringify(value)}`,
  },
  TASK_PROFILE_RUNNING: {
    status: 409,
    text: (task: string) => `task ${JSON.stringify(task)} is already being profiled`,
  },
  TASK_PROFILE_FAILED: {
    status: 400,
    text: (task: string, reason: string) => `cannot profile task ${JSON.stringify(task)}: ${reason}`,
  },
  VOLUME_TRANSFER_REFUSED: { status: 409, text: (reason: string) => reason },
  ALLOC_ID_MISSING: { status: 400, text: 'must provide a valid alloc id' },
  ALLOC_TASK_MISSING: { status: 400, text: 'must provide task name' },
  ALLOC_TASK_UNKNOWN: { status: 404, text: (task: string) => `unknown task name "${task}"` },
  ALLOC_LOG_TASK_UNKNOWN: { status: 400, text: (task: string) => `unknown task name "${task}"` },
  ALLOC_LOG_TYPE_INVALID: { status: 400, text: 'must provide log type (stdout/stderr)' },
  ALLOC_ORIGIN_INVALID: { status: 400, text: 'origin must be start or end' },
  ALLOC_ORIGIN_CONFLICT: { status: 400, text: 'file cannot be combined with origin=end' },
  ALLOC_TIMESTAMPS_CONFLICT: { status: 400, text: 'timestamps cannot be combined with plain' },
  ALLOC_PATH_MISSING: { status: 400, text: 'must provide a file name' },
  ALLOC_FILE_MISSING: { status: 400, text: (reason: string) => reason },
  ALLOC_FILE_IS_FOLDER: { status: 400, text: (path: string) => `file ${JSON.stringify(path)} is a directory` },
  ALLOC_COUNT_INVALID: {
    status: 400,
    text: (name: string, value: string) => `error parsing ${name}: ${JSON.stringify(value)} is not a valid byte count`,
  },
  ALLOC_RESTART_CONFLICT: {
    status: 400,
    text: (task: string) => `TaskName must be empty with AllTasks, got ${JSON.stringify(task)}`,
  },
  ALLOC_SIGNAL_MISSING: { status: 400, text: 'must provide a signal: Signal is empty' },
  PORT_FORWARD_LIMIT: {
    status: 429,
    text: (holder: string, limit: number) => `the ${holder} has reached its limit of ${limit} forwarded connections`,
  },
  REQUEST_LOG_LIMIT_INVALID: {
    status: 400,
    text: (value: string) => `limit must be a number of lines, got ${JSON.stringify(value)}`,
  },
  REQUEST_LOG_APP_UNKNOWN: { status: 404, text: (reason: string) => reason },
  REQUEST_LOG_UNAVAILABLE: { status: 503, text: (reason: string) => reason },
  HOST_TARGETS_CONFLICT: { status: 400, text: 'Can only forward to either client node or server' },
  IDENTITY_NODE_MISSING: { status: 400, text: 'no local Node and node_id not provided' },
  IDENTITY_MISSING: { status: 404, text: 'the node has no identity: it is not registered' },
  REMOTE_EXEC_DISABLED: { status: 403, text: 'Permission denied: this node has disable_remote_exec' },
  COMMAND_INVALID: { status: 400, text: (reason: string) => reason },
  SERVER_ADDRESS_MISSING: { status: 400, text: 'missing server address' },
  SERVER_ADDRESS_IS_QUERY: { status: 400, text: 'invalid address: only retry_join takes exec= and provider=' },
  HEALTH_TYPE_UNKNOWN: {
    status: 400,
    text: (type: string) => `type must be "client" or "server", got ${JSON.stringify(type)}`,
  },
  RELOAD_FAILED: { status: 500, level: 'warn', text: (reason: string) => `reloading config failed: ${reason}` },
  ISSUER_MISSING: { status: 400, text: (reason: string) => `cannot issue certificates: ${reason}` },
  ADMISSION_REFUSED: {
    status: 403,
    text: (reason: string) => `the server keeps its ports closed to this agent: ${reason}`,
  },
  RENEWAL_DISABLED: { status: 400, text: 'this agent does not renew its certificate: tls.auto_renew is off' },
  RENEWAL_FAILED: { status: 500, text: (reason: string) => `failed to renew the certificate: ${reason}` },
  PPROF_ROOT: { status: 404, text: 'Invalid method' },
  PROMETHEUS_DISABLED: { status: 415, text: 'Prometheus is not enabled' },
  LOG_LEVEL_UNKNOWN: { status: 400, text: (level: string) => `Unknown log level: ${level}` },
  LOG_OPTION_INVALID: {
    status: 400,
    text: (option: string, reason: string) => `Unknown option for ${option}: ${reason}`,
  },
  LOG_RING_DISABLED: { status: 400, text: 'log history is not available: log_ring is not enabled on the agent' },
  LOG_LEVEL_BODY_INVALID: { status: 400, text: (reason: string) => reason },
  EXPORT_OPTION_INVALID: {
    status: 400,
    text: (option: string, reason: string) => `Unknown value for ${option}: ${reason}`,
  },
  EXPORT_SOURCES_CONFLICT: { status: 400, text: 'Cannot target journald and nomad log file simultaneously' },
  EXPORT_SOURCE_MISSING: { status: 400, text: 'Either -service-name or -on-disk must be set' },
  EXPORT_FOLLOW_FILE: { status: 400, text: 'Cannot follow log file' },
  EXPORT_SERVICE_NAME_INVALID: { status: 422, text: (reason: string) => reason },
} as const satisfies ErrorTable;

export const agentError = errorFactory(AGENT_ERRORS);
