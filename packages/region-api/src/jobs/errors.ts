import { errorFactory, type ErrorTable } from '@steppe/http';
import { inMib } from '@steppe/http/internal';

export const JOB_ERRORS = {
  JOB_TOO_LARGE: {
    status: 413,
    text: (limit: number) => `the job is too large: its JSON, including the submitted source, exceeds ${inMib(limit)}`,
  },
  JOB_GROUPS_TOO_MANY: {
    status: 400,
    text: (count: number, limit: number) =>
      `the job has ${count} groups, but the limit is ${limit}: raise a group's count instead, or split the job`,
  },
  JOB_MISSING: { status: 400, text: 'Job must be specified' },
  JOB_ID_MISSING: { status: 400, text: "Job ID hasn't been provided" },
  JOB_ID_MISMATCH: { status: 400, text: 'Job ID does not match name' },
  JOB_PLAN_ID_MISSING: { status: 400, text: 'Job must have a valid ID' },
  JOB_PLAN_ID_MISMATCH: { status: 400, text: 'Job ID does not match' },
  JOB_INVALID: { status: 500, level: 'debug' },
  JOB_ADMISSION_REFUSED: { status: 400 },
  JOB_ADMISSION_FAILED: { status: 500 },
  JOB_ADMISSION_CONFLICT: { status: 409 },
  JOB_ONLY_LAUNCHED: { status: 500, level: 'debug' },
  JOB_SOURCE_EMPTY: { status: 400, text: 'Job spec is empty' },
  JOB_SOURCE_TOO_LARGE: {
    status: 413,
    text: (limit: number) => `the job is too large: its source and variables together exceed ${inMib(limit)}`,
  },
  JOB_PARSE_FAILED: { status: 400 },
  JOB_NOT_FOUND: { status: 404 },
  PARAMETERIZED_JOB_NOT_FOUND: { status: 404 },
  JOB_VERSION_UNKNOWN: { status: 404 },
  JOB_TAG_REFUSED: { status: 400 },
  JOB_TAG_UNKNOWN: { status: 404 },
  JOB_TAG_PATH_INVALID: { status: 404, text: 'invalid job tag endpoint' },
  JOB_VERSIONS_NOT_FOUND: { status: 404, text: 'job versions not found' },
  JOB_COMPARISON_UNKNOWN: { status: 404, text: (reason: string) => reason },
  JOB_SOURCE_UNKNOWN: { status: 404, text: 'job source not found' },
  JOB_REVERT_REFUSED: { status: 400 },
  JOB_INDEX_ENFORCED: { status: 500, level: 'debug' },
  JOB_REGISTRATION_REJECTED: { status: 403 },
} as const satisfies ErrorTable;

export const jobError = errorFactory(JOB_ERRORS);
