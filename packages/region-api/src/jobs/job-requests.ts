import type { Job, JobKey, JobSubmission } from '@steppe/domain';
import {
  fillJob,
  flag,
  goQuote,
  integer,
  JOB_SUBMISSION_WIRE,
  JOB_WIRE,
  object,
  parseGoInt,
  readJobDocument,
  text,
  wireSchema,
} from '@steppe/domain';
import { jobSizeProblem, unknownFieldWarnings } from '@steppe/domain/internal';
import type { Query } from '@steppe/http';
import { apiError, jsonBody } from '@steppe/http';
import { fieldsOf } from '@steppe/http/internal';
import type { ParseRequest } from '@steppe/region';
import type { ScaleRequest } from '@steppe/region/internal';
import { jobError } from './errors.js';
import { boundedJsonBody } from './large-job-body.js';
import { EVALUATE_WIRE, PARSE_WIRE, REVERT_WIRE, SCALE_WIRE, STABLE_WIRE, TAG_WIRE } from './request-schemas.js';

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
export interface RegisterRequest {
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

export interface DecodeOptions {
  /** Whether the namespace of the job takes precedence over that of the request. Default false. */
  readonly prefersJobNamespace?: boolean;
}

/**
 * Maximum number of groups in a job. A server validates, diffs and writes all groups of a job at once, which blocks its
 * event loop.
 */
const MAX_GROUPS = 1_000;

/**
 * Decodes the body of requests that contain a complete job. The region and namespace of the request take precedence
 * over those of the job.
 * @throws BODY_EMPTY, BODY_INVALID, FIELD_INVALID, JOB_MISSING, JOB_GROUPS_TOO_MANY, JOB_REQUEST_INVALID
 */
export function decodeRegister(
  body: Buffer,
  query: Query,
  { prefersJobNamespace = false }: DecodeOptions = {},
): RegisterRequest {
  const json = boundedJsonBody(body);
  const { region, namespace, submission, enforceIndex, jobModifyIndex, ...rest } = REGISTER_WIRE.decode(
    json,
    'Request',
  );
  const given = fieldsOf(json)?.get('job');
  if (given === undefined) throw jobError('JOB_MISSING');
  const groups = fieldsOf(given)?.get('taskgroups');
  if (Array.isArray(groups) && groups.length > MAX_GROUPS) {
    throw jobError('JOB_GROUPS_TOO_MANY', groups.length, MAX_GROUPS);
  }
  const tooLarge = jobSizeProblem(given);
  if (tooLarge !== undefined) throw apiError('JOB_REQUEST_INVALID', tooLarge);
  const document = readJobDocument(given);
  const own = document['Namespace'];
  const placed = {
    ...document,
    Region: region || query.get('region') || document['Region'],
    Namespace: (prefersJobNamespace && own) || query.get('namespace') || namespace || own,
  };
  const job = JOB_WIRE.decode(fillJob(placed), 'Job');
  const warnings = unknownFieldWarnings(given);
  return { ...rest, job, warnings, submission, enforceIndex: enforceIndex ? jobModifyIndex : undefined };
}

/** @param id - the id in the path; `undefined` if the path has none. @throws JOB_ID_MISSING, JOB_ID_MISMATCH */
export function requireJobId(job: Job, id: string | undefined): void {
  if (job.id === '') throw jobError('JOB_ID_MISSING');
  if (id !== undefined && job.id !== id) throw jobError('JOB_ID_MISMATCH');
}

/** Checks the id of a planned job, with the error texts of plans. @throws JOB_PLAN_ID_MISSING, JOB_PLAN_ID_MISMATCH */
export function requirePlannedId(job: Job, id: string | undefined): void {
  if (job.id === '') throw jobError('JOB_PLAN_ID_MISSING');
  if (job.id !== id) throw jobError('JOB_PLAN_ID_MISMATCH');
}

/** Decodes the body of `/v1/job/:id/evaluate`; an empty one uses the defaults. */
export function decodeEvaluate(body: Buffer, id: string): { readonly forceReschedule: boolean } {
  if (body.length === 0) return { forceReschedule: false };
  const { jobId, options } = EVALUATE_WIRE.decode(jsonBody(body), 'Request');
  assertSame(jobId, id);
  return { forceReschedule: options?.forceReschedule ?? false };
}

/** Maximum size of the message and metadata of a scaling event, bytes of JSON: 20 events per group share one row. */
const MAX_EVENT_BYTES = 16 * 1_024;

/** Decodes the body of `/v1/job/:id/scale`. @throws JOB_REQUEST_INVALID naming the missing or conflicting field */
export function decodeScale(body: Buffer, { namespace, id }: JobKey): Omit<ScaleRequest, 'isManagement'> {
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
export function decodeRevert(body: Buffer, id: string) {
  const { jobId, ...rest } = REVERT_WIRE.decode(jsonBody(body), 'Request');
  // Differs from Nomad: earlier versions of Steppe did not ask for the id.
  if (jobId !== '') assertNamed(jobId, id);
  return rest;
}

/** Decodes the body of `/v1/job/:id/stable`. */
export function decodeStable(body: Buffer, id: string) {
  const { jobId, ...rest } = STABLE_WIRE.decode(jsonBody(body), 'Request');
  assertNamed(jobId, id);
  return rest;
}

/** Decodes the body of `/v1/job/:id/versions/:tag/tag`. The version is `undefined` for the newest one. */
export function decodeTag(body: Buffer): { readonly version: number | undefined; readonly description: string } {
  const { version, isLatest, description } = TAG_WIRE.decode(jsonBody(body), 'Request');
  if (isLatest && version !== 0) {
    throw apiError('JOB_REQUEST_INVALID', `version must be zero when tagging latest, got: ${version}`);
  }
  return { version: isLatest ? undefined : version, description };
}

/** Maximum size of a job file with its variables, bytes; limits the load that a caller can cause. */
const MAX_SOURCE_BYTES = 2 * 1_024 * 1_024;

/** Decodes the body of `/v1/jobs/parse`. @throws JOB_SOURCE_EMPTY, JOB_SOURCE_TOO_LARGE */
export function decodeParse(body: Buffer): Omit<ParseRequest, 'isPretty'> {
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
