import { JOB_WIRE, type Job } from '@steppe/domain';
import { jobSizeProblem } from '@steppe/domain/internal';
import type { AdmissionResult } from '@steppe/extension';
import { encodeJson, errorMessage } from '@steppe/values';
import { jsonProblem } from '@steppe/values/internal';
import { changeProblem } from '../change-problem.js';

/** The fields of a job that are not part of its specification. */
const SERVER_FIELDS = [
  'stop',
  'status',
  'statusDescription',
  'parentId',
  'dispatched',
  'dispatchIdempotencyToken',
  'payload',
  'nomadTokenId',
  'stable',
  'version',
  'submitTimeMs',
  'jobModifyIndex',
  'createIndex',
  'modifyIndex',
  'versionTag',
] as const satisfies readonly (keyof Job)[];

const FIXED_FIELDS = ['id', 'namespace', 'region', ...SERVER_FIELDS] as const;
const RESULT_KEYS: ReadonlySet<string> = new Set(['refusals', 'warnings', 'job']);
const EXPECTED = 'expected undefined, or an object with refusals, warnings or job';

/** A job with the specification of another one. */
export const withSpecification = (job: Job, source: Job): Job => ({
  ...source,
  ...Object.fromEntries(SERVER_FIELDS.map((field) => [field, job[field]])),
});

/**
 * Decodes what a rule has returned for a job. Strict, so that a misspelt refusal does not admit the job.
 * @throws an `Error` that says what is wrong
 */
export function decodeResult(result: unknown, job: Job): AdmissionResult {
  if (result === undefined) return {};
  if (Object.prototype.toString.call(result) !== '[object Object]') throw new Error(`invalid result: ${EXPECTED}`);
  const fields = result as Readonly<Record<string, unknown>>;
  const unknown = Object.keys(fields).find((key) => !RESULT_KEYS.has(key));
  if (unknown !== undefined) throw new Error(`unknown key "${unknown}" in the result: ${EXPECTED}`);
  const changed = fields['job'];
  return {
    refusals: decodeTexts(fields, 'refusals'),
    warnings: decodeTexts(fields, 'warnings'),
    job: changed === undefined || changed === job ? undefined : decodeChanged(changed, job),
  };
}

function decodeTexts(fields: Readonly<Record<string, unknown>>, key: string): readonly string[] {
  const { [key]: texts = [] } = fields;
  if (Array.isArray(texts) && texts.every((each) => typeof each === 'string')) return texts;
  throw new Error(`invalid result: ${key} must be an array of strings`);
}

function decodeChanged(returned: unknown, job: Job): Job {
  if (typeof returned !== 'object' || returned === null) throw new Error('invalid result: job must be an object');
  const unknown = Object.keys(returned).find((key) => !(key in JOB_WIRE.fields));
  if (unknown !== undefined) throw new Error(unknownField(unknown));
  const lossy = jsonProblem(returned);
  // The settings of a driver may have integers that only a bigint can hold.
  if (lossy !== undefined && lossy.path !== jsonProblem(job)?.path)
    throw new Error(`job${lossy.path} cannot be stored as JSON, because it is ${lossy.kind}`);
  const given = returned as Job;
  const fixed = FIXED_FIELDS.find((field) => JSON.stringify(given[field]) !== JSON.stringify(job[field]));
  if (fixed !== undefined) throw new Error(`a rule cannot change the field "${fixed}" of a job`);
  const decoded = throughJson(given);
  const dropped = droppedField(given, decoded);
  if (dropped !== undefined) throw new Error(unknownField(dropped.slice(1)));
  const changed = withSpecification(job, decoded);
  const problem = changeProblem(changed, job);
  if (problem !== undefined) throw new Error(problem);
  return changed;
}

const unknownField = (path: string): string => `the changed job has the unknown field "${path}"`;

/** The path of the first field that decoding has dropped, such as one spelt as in the API. Empty ones may be omitted. */
function droppedField(given: unknown, decoded: unknown): string | undefined {
  if (typeof given !== 'object' || given === null || typeof decoded !== 'object' || decoded === null) return undefined;
  for (const [key, value] of Object.entries(given)) {
    const step = Array.isArray(given) ? `[${key}]` : `.${key}`;
    if (!Object.hasOwn(decoded, key) && !isEmpty(value)) return step;
    const below = droppedField(value, Reflect.get(decoded, key));
    if (below !== undefined) return step + below;
  }
  return undefined;
}

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === null || value === '' || (Array.isArray(value) && value.length === 0);

/** Subjects a job to the type checks and size limits of a request. */
function throughJson(job: Job): Job {
  try {
    const json: unknown = JSON.parse(encodeJson(JOB_WIRE.encode(job)));
    const tooLarge = jobSizeProblem(json);
    if (tooLarge !== undefined) throw new Error(tooLarge);
    return JOB_WIRE.decode(json, 'Job');
  } catch (error) {
    throw new Error(`the changed job is malformed: ${errorMessage(error)}`, { cause: error });
  }
}
