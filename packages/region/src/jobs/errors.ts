import type { JobKey } from '@steppe/domain';
import { goQuote } from '@steppe/values';

export const JOB_ERROR_TEXTS = {
  ALLOC_TO_STOP_NOT_FOUND: 'allocation not found',
  EVALS_BROKER_RUNNING: 'eval broker is enabled; eval broker must be paused to delete evals',
  EVAL_NOT_FOUND: 'eval not found',
  JOB_ADMISSION_CONFLICT: (id: string) =>
    `job ${goQuote(id)}, or what the admission rules read, kept changing while they checked it: try again`,
  JOB_ADMISSION_FAILED: (reason: string) => reason,
  JOB_ADMISSION_REFUSED: (reasons: string) => reasons,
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
  NODE_POOL_NOT_FOUND: 'node pool not found',
  NODE_POOL_REFUSED: (reason: string) => reason,
  PARAMETERIZED_JOB_NOT_FOUND: 'parameterized job not found',
  SCHEDULER_ALGORITHM_INVALID: (name: string) => `invalid scheduler algorithm: ${name}`,
} as const;
