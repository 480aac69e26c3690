import type { Job } from '@steppe/domain';
import { isSteppeError } from '@steppe/domain';
import type { ApiRequest } from '@steppe/http';
import { anyOf } from '@steppe/http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { jobError } from './errors.js';
import type { DecodeOptions, RegisterRequest } from './job-requests.js';
import { decodeRegister } from './job-requests.js';
import { throttleLargeBody } from './large-job-body.js';

export interface JobRequirements extends DecodeOptions {
  /** The caller needs one of these capabilities in the job's namespace. */
  readonly capabilities: readonly string[];
  /** Throws if the job does not match the request. */
  readonly check?: (job: Job) => void;
}

/** Maximum size of a job in JSON, which includes its source, bytes. */
const MAX_JOB_BYTES = 8 * 1_024 * 1_024;
/** Decoding a job with this many groups is slow enough to yield to the event loop afterwards. */
const MANY_GROUPS = 50;

/**
 * Decodes the job in a request's body and checks the caller's permission.
 * @throws JOB_TOO_LARGE, PERMISSION_DENIED, TOKEN_REFUSED, and as `decodeRegister`
 */
export async function authorizedJob(
  request: ApiRequest,
  { capabilities, check, ...options }: JobRequirements,
): Promise<RegisterRequest> {
  const body = await largeBody(request).catch((error: unknown) => {
    throw isSteppeError(error, 'BODY_TOO_LARGE') ? jobError('JOB_TOO_LARGE', MAX_JOB_BYTES) : error;
  });
  await throttleLargeBody(body);
  const decoded = decodeRegister(body, request.query, options);
  if (decoded.job.taskGroups.length >= MANY_GROUPS) await nextTurn();
  check?.(decoded.job);
  await request.authorize(anyOf(decoded.job.namespace, capabilities));
  return decoded;
}

/** Reads the body of a request that contains a job. @throws BODY_TOO_LARGE */
export const largeBody = (request: ApiRequest): Promise<Buffer> => request.body({ maxBytes: MAX_JOB_BYTES });
