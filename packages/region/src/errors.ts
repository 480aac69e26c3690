import type { JobKey } from '@steppe/domain';
import { goQuote, SteppeError } from '@steppe/domain';

/** Error texts of a region by code, as API clients know them. */
export const REGION_ERRORS = {
  ACL_AUTH_METHOD_CHANGED: (name: string) => `auth method ${goQuote(name)} changed during the login: try again`,
  ACL_AUTH_METHOD_GONE: 'ACL auth method not found',
  ACL_AUTH_METHOD_UNREADABLE: (name: string) =>
    `the secrets of auth method ${goQuote(name)} cannot be decrypted: write its Config again, with the secrets`,
  ACL_BINDING_FAILED: (reason: string) => reason,
  ACL_BINDING_RULE_GONE: 'ACL binding rule not found',
  ACL_NO_BINDINGS: 'no role or policy bindings matched',
  ACL_TOO_MANY_TOKENS: (limit: number) => `no login is possible while the region has ${limit} ACL tokens or more`,
  ACL_ROLE_GONE: 'ACL role not found',
  ACL_TOKENS_UNKNOWN: (accessor: string) => `Cannot delete nonexistent tokens: ${accessor}`,
  ALLOC_TO_STOP_NOT_FOUND: 'allocation not found',
  DEPLOYMENT_NOT_FOUND: 'deployment not found',
  DEPLOYMENT_REFUSED: (reason: string) => reason,
  EPOCH_MISMATCH: 'epoch mismatch: the state of the servers has been replaced or restored',
  EVALS_BROKER_RUNNING: 'eval broker is enabled; eval broker must be paused to delete evals',
  EVAL_NOT_FOUND: 'eval not found',
  JOB_ADMISSION_CONFLICT: (id: string) =>
    `job ${goQuote(id)} kept changing while the admission rules checked it: try again`,
  JOB_ADMISSION_FAILED: (reason: string) => reason,
  JOB_ADMISSION_REFUSED: (reasons: string) => reasons,
  JOB_HELD: (id: string) => `job ${goQuote(id)} is held since its import: run "steppe import release" first`,
  JOB_INDEX_ENFORCED: (index: number, conflict: string) => `Enforcing job modify index ${index}: ${conflict}`,
  JOB_INVALID: (reason: string) => reason,
  JOB_NOT_FOUND: 'job not found',
  JOB_ONLY_LAUNCHED: (kind: string) => `can't evaluate ${kind} job`,
  JOB_PARSE_FAILED: (reason: string) => `Failed to parse job: ${reason}`,
  JOB_REGISTRATION_REJECTED: 'Job registration, dispatch, and scale are disabled by the scheduler configuration',
  JOB_REQUEST_INVALID: (reason: string) => reason,
  JOB_REVERT_REFUSED: (reason: string) => reason,
  JOB_TAG_REFUSED: (reason: string) => reason,
  JOB_TAG_UNKNOWN: (reason: string) => reason,
  JOB_VERSION_UNKNOWN: ({ namespace, id }: JobKey, version: number) =>
    `job ${goQuote(id)} in namespace ${goQuote(namespace)} at version ${version} not found`,
  NAMESPACE_NOT_FOUND: 'Namespace not found',
  NAMESPACE_REFUSED: (reason: string) => reason,
  NODE_DRAINING: "can not set node's scheduling eligibility to eligible while it is draining",
  NODE_INTRODUCTION_REFUSED: (cause: string) => `Permission denied: ${cause}`,
  NODE_NOT_FOUND: 'node not found',
  NODE_POOL_NOT_FOUND: 'node pool not found',
  NODE_POOL_REFUSED: (reason: string) => reason,
  NO_LEADER: 'No cluster leader',
  PARAMETERIZED_JOB_NOT_FOUND: 'parameterized job not found',
  PERMISSION_DENIED: 'Permission denied',
  READER_STALLED: (seconds: number) => `stream stalled: the client has read nothing for ${seconds} seconds`,
  ROOT_KEY_NOT_FOUND: 'root key not found',
  ROOT_KEY_REFUSED: (reason: string) => reason,
  SCHEDULER_ALGORITHM_INVALID: (name: string) => `invalid scheduler algorithm: ${name}`,
  SEARCH_CONTEXT_UNKNOWN: (known: readonly string[], name: string) =>
    `context must be one of [${known.join(' ')}] or "all" for all contexts; got ${goQuote(name)}`,
  PLAN_PREDATES_REPAIR: 'plan was made before an unreadable row was repaired',
  ROW_REQUEST_REFUSED: (reason: string) => reason,
  ROW_UNREADABLE: (table: string, key: string) => `stored row ${goQuote(key)} of ${table} cannot be read`,
  SIGNING_KEY_MISSING: 'the region has no root key yet',
  SIGNING_REFUSED: (allocation: string, reason: string) =>
    `no token for a task of allocation "${allocation}": ${reason}`,
  VARIABLE_LOCKED: 'attempting to modify locked variable',
  VARIABLE_MISSING: "variable doesn't exist",
  VARIABLE_NOT_LOCKED: "variable doesn't hold a lock",
  VARIABLE_REFUSED: (reason: string) => reason,
  VARIABLE_UNREADABLE: (path: string, reason: string) => `variable ${goQuote(path)} cannot be decrypted: ${reason}`,
  VOLUME_REFUSED: (reason: string) => reason,
} as const satisfies Readonly<Record<string, string | ((...values: never[]) => string)>>;

export type RegionErrorCode = keyof typeof REGION_ERRORS;

export interface RegionErrorDetail {
  readonly code: RegionErrorCode;
}

export type RegionError = SteppeError<RegionErrorDetail>;

type Values<C extends RegionErrorCode> = (typeof REGION_ERRORS)[C] extends (...values: infer V) => string ? V : [];

/** Creates an error of the table and fills `values` into its text. */
export function regionError<C extends RegionErrorCode>(code: C, ...values: Values<C>): RegionError {
  const text = REGION_ERRORS[code] as string | ((...values: never[]) => string);
  return new SteppeError({ code }, typeof text === 'string' ? text : text(...(values as never[])));
}
