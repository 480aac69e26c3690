import { isSteppeError } from '@steppe/domain';

/** Mistakes of callers to which Nomad answers with status 500. */
const MISTAKES: ReadonlySet<string> = new Set([
  'ACL_AUTH_METHOD_GONE',
  'ACL_BINDING_RULE_GONE',
  'ACL_ONE_TIME_SECRET_MISSING',
  'ACL_ROLE_GONE',
  'ACL_TOKEN_PREFIX_INVALID',
  'ACL_TOKEN_UNUSABLE',
  'EVALS_BROKER_RUNNING',
  'JOB_INDEX_ENFORCED',
  'JOB_INVALID',
  'JOB_ONLY_LAUNCHED',
  'NODE_DRAINING',
  'NODE_ID_LENGTH',
  'OIDC_EXCHANGE_FAILED',
  'OIDC_ISSUER_INVALID',
  'OIDC_PROVIDER_UNUSABLE',
  'OIDC_REDIRECT_REFUSED',
  'OIDC_REQUEST_UNKNOWN',
  'OIDC_USER_INFO_FAILED',
  'PAUSE_ENTERPRISE_ONLY',
  'PEER_UNKNOWN',
  'REGION_UNKNOWN',
  'SERVER_UNKNOWN',
  'VOLUME_REFUSED',
]);

/** Conditions that pass, as during a start or an election, or whose cause is logged where it occurs. */
const CONDITIONS: ReadonlySet<string> = new Set([
  'ACL_SERVERS_UNREACHABLE',
  'AGENT_NOT_RUNNING',
  'CLIENT_SERVERS_UNKNOWN',
  'KEY_ROTATION_STOPPED',
  'KEYRING_OPERATION_FAILED',
  'LEADER_UNREACHABLE',
  'NO_LEADER',
  'NO_SERVERS',
  'RELOAD_FAILED',
  'RPC_UNREACHABLE',
  'STATE_DEPOSED',
]);

/** The log level of a request that fails with a status of 500 or more. Only faults of the agent are errors. */
export function failureLevel(error: unknown, status: number): 'debug' | 'warn' | 'error' {
  if (status === 501 || (isSteppeError(error) && MISTAKES.has(error.code))) return 'debug';
  // Forwarding wraps the error of the connection.
  const causes = [error, error instanceof Error ? error.cause : undefined];
  return causes.some((cause) => isSteppeError(cause) && CONDITIONS.has(cause.code)) ? 'warn' : 'error';
}
