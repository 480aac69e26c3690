import {
  flag,
  integer,
  JOB_SUBMISSION_WIRE,
  object,
  text,
  type Job,
  type JobKey,
  type JobSubmission,
} from '@steppe/domain';
import { decodeJob, jobSizeProblem, readGivenFields, unknownFieldWarnings, wireSchema } from '@steppe/domain/internal';
import { apiError, jsonBody, type ApiRequest, type Query } from '@steppe/http';
import { decodedBody, fieldsByLowerCaseName, namespaceOf, RequestBody } from '@steppe/http/internal';
import type { Shape } from '@steppe/http/schema';
import { goQuote, isSteppeError, parseGoInt } from '@steppe/values';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { jobError } from './errors.js';
import { boundedJsonBody, throttleLargeBody } from './large-job-body.js';
import {
  DISPATCH_REQUEST,
  DISPATCH_WIRE,
  EVALUATE_REQUEST,
  EVALUATE_WIRE,
  PARSE_REQUEST,
  PARSE_WIRE,
  REVERT_REQUEST,
  REVERT_WIRE,
  SCALE_REQUEST,
  SCALE_WIRE,
  SELECTION_REQUEST,
  SELECTION_WIRE,
  STABLE_REQUEST,
  STABLE_WIRE,
  TAG_REQUEST,
  TAG_WIRE,
} from './request-schemas.js';
import { PLAN_REQUEST, REGISTER_REQUEST } from './schemas.js';

const REGISTER_WIRE = wireSchema({
  region: text('Region'),
  namespace: text('Namespace'),
  submission: object('Submission', JOB_SUBMISSION_WIRE),
  enforceIndex: flag('EnforceIndex'),
  jobModifyIndex: integer('JobModifyIndex'),
  evalPriority: integer('EvalPriority'),
  preserveCounts: flag('PreserveCounts'),
  preserveResources: flag('PreserveResources'),
  /** Only for plans: whether to return the diff. */
  diff: flag('Diff'),
});

/** A job with its registration options. */
interface RegisterRequest {
  readonly job: Job;
  /** Warnings about parts of the request that the decoded job no longer shows. */
  readonly warnings: readonly string[];
  readonly submission: JobSubmission | undefined;
  readonly enforceIndex: number | undefined;
  readonly evalPriority: number;
  readonly preserveCounts: boolean;
  readonly preserveResources: boolean;
  readonly diff: boolean;
}

interface DecodeOptions {
  /** Whether the namespace of the job takes precedence over that of the request. Default false. */
  readonly prefersJobNamespace?: boolean;
  /** Throws if the job does not match the ID in the path. */
  readonly checkId?: (job: Job, id: string | undefined) => void;
}

/**
 * Maximum number of groups in a job. A server validates, diffs and writes all groups of a job at once, which blocks its
 * event loop.
 */
const MAX_GROUPS = 1_000;
/** Decoding a job with this many groups is slow enough to yield to the event loop afterwards. */
const MANY_GROUPS = 50;
/** The limit for a job in JSON, which includes its source. */
const JOB_LIMITS = { maxBytes: 8 * 1_024 * 1_024 };

/** The job in the path of a request. */
export const keyOf = ({ path, query }: Pick<ApiRequest, 'path' | 'query'>): JobKey => ({
  namespace: namespaceOf(query),
  id: path['id'] ?? '',
});

export const REGISTER_BODY = jobBody(REGISTER_REQUEST, { checkId: requireJobId });
export const PLAN_BODY = jobBody(PLAN_REQUEST, { checkId: requirePlannedId });
// Nomad: its command line sends the namespace of its environment, even if the job names another one.
export const VALIDATE_BODY = jobBody(REGISTER_REQUEST, { prefersJobNamespace: true });
export const PARSE_BODY = decodedBody(PARSE_REQUEST, decodeParse, { limits: JOB_LIMITS });
export const EVALUATE_BODY = decodedBody(EVALUATE_REQUEST, (body, target) => decodeEvaluate(body, keyOf(target).id), {
  isOptional: true,
});
export const SCALE_BODY = decodedBody(SCALE_REQUEST, (body, target) => decodeScale(body, keyOf(target)));
export const REVERT_BODY = decodedBody(REVERT_REQUEST, (body, target) => decodeRevert(body, keyOf(target).id));
export const STABLE_BODY = decodedBody(STABLE_REQUEST, (body, target) => decodeStable(body, keyOf(target).id));
export const TAG_BODY = decodedBody(TAG_REQUEST, decodeTag);
export const PAYLOAD_BODY = decodedBody({ media: 'application/octet-stream' }, (body) => body.toString('base64'), {
  isOptional: true,
});

export const DISPATCH_BODY = decodedBody(DISPATCH_REQUEST, (body, target) => {
  const { jobId, payload = '', ...rest } = DISPATCH_WIRE.decode(jsonBody(body), 'Request');
  if (jobId !== '') assertNamed(jobId, keyOf(target).id);
  return { ...rest, payload };
});

export const SELECTION_BODY = decodedBody(SELECTION_REQUEST, (body): readonly JobKey[] => {
  const { jobs } = SELECTION_WIRE.decode(jsonBody(body), 'Request');
  if (jobs.length === 0) throw apiError('JOB_REQUEST_INVALID', 'no jobs in request');
  return jobs;
});

/** A body with a complete job. Reading it throws JOB_TOO_LARGE, and as {@link decodeRegister}. */
function jobBody(shape: Shape, options: DecodeOptions): RequestBody<RegisterRequest> {
  const read = async (request: ApiRequest): Promise<RegisterRequest> => {
    const decoded = decodeRegister(await readJobJson(request), request.query, options);
    if (decoded.job.taskGroups.length >= MANY_GROUPS) await nextTurn();
    options.checkId?.(decoded.job, request.path['id']);
    return decoded;
  };
  return new RequestBody({ shape, read });
}

/** @throws JOB_TOO_LARGE, BODY_EMPTY, BODY_INVALID, JOB_REQUEST_INVALID */
export async function readJobJson(request: ApiRequest): Promise<unknown> {
  const body = await request.body(JOB_LIMITS).catch((error: unknown) => {
    throw isSteppeError(error, 'BODY_TOO_LARGE') ? jobError('JOB_TOO_LARGE', JOB_LIMITS.maxBytes) : error;
  });
  await throttleLargeBody(body);
  return boundedJsonBody(body);
}

/**
 * Decodes the body of requests that contain a complete job. The region and namespace of the request take precedence
 * over those of the job.
 * @throws FIELD_INVALID, JOB_MISSING, JOB_GROUPS_TOO_MANY, JOB_REQUEST_INVALID
 */
export function decodeRegister(
  json: unknown,
  query: Query,
  { prefersJobNamespace = false }: DecodeOptions,
): RegisterRequest {
  const { region, namespace, submission, enforceIndex, jobModifyIndex, ...rest } = REGISTER_WIRE.decode(
    json,
    'Request',
  );
  const given = fieldsByLowerCaseName(json)?.get('job');
  if (given === undefined) throw jobError('JOB_MISSING');
  const groups = fieldsByLowerCaseName(given)?.get('taskgroups');
  if (Array.isArray(groups) && groups.length > MAX_GROUPS) {
    throw jobError('JOB_GROUPS_TOO_MANY', groups.length, MAX_GROUPS);
  }
  const tooLarge = jobSizeProblem(given);
  if (tooLarge !== undefined) throw apiError('JOB_REQUEST_INVALID', tooLarge);
  const document = readGivenFields(given);
  const own = document['Namespace'];
  const placed = {
    ...document,
    Region: region || query.get('region') || document['Region'],
    Namespace: (prefersJobNamespace && own) || query.get('namespace') || namespace || own,
  };
  const job = decodeJob(placed);
  const warnings = unknownFieldWarnings(given);
  return { ...rest, job, warnings, submission, enforceIndex: enforceIndex ? jobModifyIndex : undefined };
}

/** @param id - the id in the path; `undefined` if the path has none. @throws JOB_ID_MISSING, JOB_ID_MISMATCH */
function requireJobId(job: Job, id: string | undefined): void {
  if (job.id === '') throw jobError('JOB_ID_MISSING');
  if (id !== undefined && job.id !== id) throw jobError('JOB_ID_MISMATCH');
}

/** Checks the id of a planned job, with the error texts of plans. @throws JOB_PLAN_ID_MISSING, JOB_PLAN_ID_MISMATCH */
function requirePlannedId(job: Job, id: string | undefined): void {
  if (job.id === '') throw jobError('JOB_PLAN_ID_MISSING');
  if (job.id !== id) throw jobError('JOB_PLAN_ID_MISMATCH');
}

/** Decodes the body of `/v1/job/:id/evaluate`; an empty one uses the defaults. */
function decodeEvaluate(body: Buffer, id: string): { readonly forceReschedule: boolean } {
  if (body.length === 0) return { forceReschedule: false };
  const { jobId, options } = EVALUATE_WIRE.decode(jsonBody(body), 'Request');
  assertSame(jobId, id);
  return { forceReschedule: options?.forceReschedule ?? false };
}

/** Maximum size of the message and metadata of a scaling event, bytes of JSON: 20 events per group share one row. */
const MAX_EVENT_BYTES = 16 * 1_024;

/** Decodes the body of `/v1/job/:id/scale`. @throws JOB_REQUEST_INVALID naming the missing or conflicting field */
function decodeScale(body: Buffer, { namespace, id }: JobKey) {
  const { count, target, jobModifyIndex, ...event } = SCALE_WIRE.decode(jsonBody(body), 'Request');
  if (target['Job'] !== undefined) assertSame(target['Job'], id);
  if ((target['Namespace'] || namespace) !== namespace) {
    throw apiError('JOB_REQUEST_INVALID', 'namespace in payload did not match header');
  }
  const group = target['Group'] ?? '';
  if (group === '') throw apiError('JOB_REQUEST_INVALID', 'missing task group name for scaling action');
  if (event.error && count !== undefined) {
    throw apiError('JOB_REQUEST_INVALID', 'scaling action should not contain count if error is true');
  }
  if (count !== undefined && count < 0) throw apiError('JOB_REQUEST_INVALID', "scaling action count can't be negative");
  const size = Buffer.byteLength(JSON.stringify(event));
  if (size > MAX_EVENT_BYTES) {
    throw apiError('JOB_REQUEST_INVALID', `Message and Meta total ${size} bytes, but the limit is ${MAX_EVENT_BYTES}`);
  }
  return { group, count, event, enforceIndex: jobModifyIndex === 0 ? undefined : jobModifyIndex };
}

/** Decodes the body of `/v1/job/:id/revert`. */
function decodeRevert(body: Buffer, id: string) {
  const { jobId, ...rest } = REVERT_WIRE.decode(jsonBody(body), 'Request');
  // Differs from Nomad: the path already names the job, so the body need not.
  if (jobId !== '') assertNamed(jobId, id);
  return rest;
}

/** Decodes the body of `/v1/job/:id/stable`. */
function decodeStable(body: Buffer, id: string) {
  const { jobId, ...rest } = STABLE_WIRE.decode(jsonBody(body), 'Request');
  assertNamed(jobId, id);
  return rest;
}

/** Decodes the body of `/v1/job/:id/versions/:tag/tag`. The version is `undefined` for the newest one. */
function decodeTag(body: Buffer): { readonly version: number | undefined; readonly description: string } {
  const { version, isLatest, description } = TAG_WIRE.decode(jsonBody(body), 'Request');
  if (isLatest && version !== 0) {
    throw apiError('JOB_REQUEST_INVALID', `version must be zero when tagging latest, got: ${version}`);
  }
  return { version: isLatest ? undefined : version, description };
}

/** Maximum size of a job file with its variables, bytes; limits the load that a caller can cause. */
const MAX_SOURCE_BYTES = 2 * 1_024 * 1_024;

/** Decodes the body of `/v1/jobs/parse`. @throws JOB_SOURCE_EMPTY, JOB_SOURCE_TOO_LARGE */
function decodeParse(body: Buffer) {
  const request = PARSE_WIRE.decode(boundedJsonBody(body), 'Request');
  if (request.source === '') throw jobError('JOB_SOURCE_EMPTY');
  const size = Buffer.byteLength(request.source) + Buffer.byteLength(request.variables);
  if (size > MAX_SOURCE_BYTES) throw jobError('JOB_SOURCE_TOO_LARGE', MAX_SOURCE_BYTES);
  return request;
}

/** The body must repeat the id of the path. */
function assertNamed(named: string, id: string): void {
  if (named === '') throw apiError('JOB_REQUEST_INVALID', 'JobID must be specified');
  if (named !== id) throw apiError('JOB_REQUEST_INVALID', 'Job ID does not match');
}

/** Nomad: a job id in the body is optional, but must match the path. */
function assertSame(named: string, id: string): void {
  if (named !== '' && named !== id) throw jobError('JOB_ID_MISMATCH');
}

/** The job version whose source is requested. @throws JOB_REQUEST_INVALID */
export function submissionVersion(query: Query): number {
  const version = parseGoInt(query.get('version') || '0');
  if (version !== undefined && version >= 0n) return Number(version);
  throw apiError('JOB_REQUEST_INVALID', 'Unable to parse job submission version parameter');
}

/** Parses an integer parameter; 0 if it is missing. @throws JOB_REQUEST_INVALID naming it */
export function integerParameter(query: Query, name: string): number {
  const given = query.get(name);
  const value = given === '' ? 0n : parseGoInt(given);
  if (value !== undefined && value === BigInt.asIntN(32, value)) return Number(value);
  throw apiError('JOB_REQUEST_INVALID', `Failed to parse value of ${goQuote(name)} (${given}) as an int`);
}

/** Parses the number of a job version; `undefined` if it is missing. @throws JOB_REQUEST_INVALID naming it */
export function versionParameter(query: Query, name: string): number | undefined {
  const given = query.get(name);
  if (given === '') return undefined;
  const value = parseGoInt(given);
  if (value !== undefined && value >= 0n && value <= BigInt(Number.MAX_SAFE_INTEGER)) return Number(value);
  throw apiError('JOB_REQUEST_INVALID', `Failed to parse value of ${goQuote(name)} (${given}) as a uint64`);
}
