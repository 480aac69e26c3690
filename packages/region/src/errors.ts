import { SteppeError } from '@steppe/values';
import { ACL_ERROR_TEXTS } from './acl/errors.js';
import { APP_ERROR_TEXTS } from './apps/errors.js';
import { AUTH_METHOD_ERROR_TEXTS } from './auth-methods/errors.js';
import { BACKUP_ERROR_TEXTS } from './backups/errors.js';
import { DEPLOYMENT_ERROR_TEXTS } from './deployments/errors.js';
import { EVENT_ERROR_TEXTS } from './events/errors.js';
import { IMPORT_ERROR_TEXTS } from './import/errors.js';
import { JOB_ERROR_TEXTS } from './jobs/errors.js';
import { NODE_ERROR_TEXTS } from './nodes/errors.js';
import { SEARCH_ERROR_TEXTS } from './search/errors.js';
import { UNREADABLE_ROW_ERROR_TEXTS } from './unreadable/errors.js';
import { UPLOAD_ERROR_TEXTS } from './uploads/errors.js';
import { VARIABLE_ERROR_TEXTS } from './variables/errors.js';
import { VOLUME_ERROR_TEXTS } from './volumes/errors.js';
import { WORKLOAD_ERROR_TEXTS } from './workload/errors.js';

/** Error texts of a region by code, as API clients know them. Each directory declares its own. */
export const REGION_ERRORS = {
  CAS_CONFLICT: (reason: string) => reason,
  NO_LEADER: 'No cluster leader',
  PERMISSION_DENIED: 'Permission denied',
  ...ACL_ERROR_TEXTS,
  ...APP_ERROR_TEXTS,
  ...AUTH_METHOD_ERROR_TEXTS,
  ...BACKUP_ERROR_TEXTS,
  ...DEPLOYMENT_ERROR_TEXTS,
  ...EVENT_ERROR_TEXTS,
  ...IMPORT_ERROR_TEXTS,
  ...JOB_ERROR_TEXTS,
  ...NODE_ERROR_TEXTS,
  ...SEARCH_ERROR_TEXTS,
  ...UNREADABLE_ROW_ERROR_TEXTS,
  ...UPLOAD_ERROR_TEXTS,
  ...VARIABLE_ERROR_TEXTS,
  ...VOLUME_ERROR_TEXTS,
  ...WORKLOAD_ERROR_TEXTS,
} as const satisfies Readonly<Record<string, string | ((...values: never[]) => string)>>;

export type RegionErrorCode = keyof typeof REGION_ERRORS;

interface RegionErrorDetail {
  readonly code: RegionErrorCode;
}

export type RegionError = SteppeError<RegionErrorDetail>;

type Values<C extends RegionErrorCode> = (typeof REGION_ERRORS)[C] extends (...values: infer V) => string ? V : [];

/** Creates an error of the table and fills `values` into its text. */
export function regionError<C extends RegionErrorCode>(code: C, ...values: Values<C>): RegionError {
  const text = REGION_ERRORS[code] as string | ((...values: never[]) => string);
  return new SteppeError({ code }, typeof text === 'string' ? text : text(...(values as never[])));
}
