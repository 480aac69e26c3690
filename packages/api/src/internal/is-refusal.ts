import { UnexpectedResponse } from '../errors.js';

/** The texts by which Nomad's errors are recognized, because Nomad sends no codes. */
const TEXTS = {
  ACL_DISABLED: 'ACL support disabled',
  JOB_INDEX_ENFORCED: 'Enforcing job modify index',
  NODE_UNREACHABLE: 'No path to node',
  PERMISSION_DENIED: 'Permission denied',
  REGION_UNKNOWN: 'No path to region',
  UPLOAD_NOT_FOUND: 'upload not found',
} as const;

/** Whether an agent has answered with this error. */
export const isRefusal = (error: unknown, code: keyof typeof TEXTS): error is UnexpectedResponse =>
  error instanceof UnexpectedResponse && (error.code === '' ? error.body.includes(TEXTS[code]) : error.code === code);

/** The status of a failed request; 0 if it got no response. */
export const statusOf = (error: unknown): number => (error instanceof UnexpectedResponse ? error.status : 0);
