import type { SchedulingEligibility } from '@steppe/domain';
import { decodedBody, decodeJsonObject, fieldsByLowerCaseName } from '@steppe/http/internal';
import { goQuote, isSteppeError, nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { nodeError } from './errors.js';
import { DRAIN_REQUEST, ELIGIBILITY_REQUEST, INTRODUCTION_REQUEST } from './schemas.js';

type Fields = ReadonlyMap<string, unknown>;

/** Keeps a token within the size that a registration may carry. */
const MAX_NAME_LENGTH = 512;

export const ELIGIBILITY_BODY = decodedBody(ELIGIBILITY_REQUEST, decodeEligibility);
export const DRAIN_BODY = decodedBody(DRAIN_REQUEST, decodeDrain);
export const INTRODUCTION_BODY = decodedBody(INTRODUCTION_REQUEST, decodeIntroduction);

/** Decodes the body of an eligibility request. @throws BODY_EMPTY, BODY_INVALID, NODE_CHANGE_INVALID */
function decodeEligibility(body: Buffer): SchedulingEligibility {
  const eligibility = decodeJsonObject(body).get('eligibility') ?? '';
  if (eligibility === 'eligible' || eligibility === 'ineligible') return eligibility;
  throw invalid(
    eligibility === ''
      ? 'Eligibility must be eligible or ineligible'
      : `invalid scheduling eligibility ${typeof eligibility === 'string' ? goQuote(eligibility) : JSON.stringify(eligibility)}`,
  );
}

/** Decodes the body of a drain request. @throws BODY_EMPTY, BODY_INVALID, NODE_CHANGE_INVALID naming the field */
function decodeDrain(body: Buffer) {
  const fields = decodeJsonObject(body);
  const spec = fields.get('drainspec');
  return {
    spec: spec === undefined ? undefined : decodeSpec(spec),
    markEligible: flag(fields, 'MarkEligible'),
    keepsDeadline: flag(fields, 'KeepDeadline'),
    meta: decodeMeta(fields.get('meta') ?? {}),
  };
}

function decodeSpec(value: unknown): { readonly deadlineMs: number; readonly ignoreSystemJobs: boolean } {
  const fields = fieldsByLowerCaseName(value);
  if (fields === undefined) throw invalid(`DrainSpec must be an object, got ${JSON.stringify(value)}`);
  return {
    deadlineMs: decodeDeadline(fields.get('deadline') ?? 0),
    ignoreSystemJobs: flag(fields, 'IgnoreSystemJobs'),
  };
}

function decodeDeadline(value: unknown): number {
  const ms = decodeDuration(value, 'DrainSpec.Deadline');
  return ms < 0 ? -1 : ms;
}

/** Decodes nanoseconds, or a duration in Go's format, to milliseconds. */
function decodeDuration(value: unknown, name: string): number {
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value / 1_000_000;
  if (typeof value === 'string') {
    try {
      return nanosecondsToMs(parseGoDuration(value));
    } catch (error) {
      if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
    }
  }
  throw invalid(`${name} must be a duration in nanoseconds, got ${JSON.stringify(value)}`);
}

/** Decodes the body of a request for an introduction token. @throws BODY_EMPTY, BODY_INVALID, NODE_CHANGE_INVALID */
function decodeIntroduction(body: Buffer) {
  const fields = decodeJsonObject(body);
  const ttlMs = decodeDuration(fields.get('ttl') || 0, 'TTL');
  // Differs from Nomad, where such a token never expires.
  if (ttlMs < 0) throw invalid('TTL must not be negative');
  return { nodeName: shortText(fields, 'NodeName'), nodePool: shortText(fields, 'NodePool'), ttlMs };
}

function shortText(fields: Fields, name: string): string {
  const value = fields.get(name.toLowerCase()) ?? '';
  if (typeof value === 'string' && JSON.stringify(value).length <= MAX_NAME_LENGTH) return value;
  throw invalid(`${name} must be a string of less than ${MAX_NAME_LENGTH} characters`);
}

function decodeMeta(value: unknown): Readonly<Record<string, string>> {
  const entries = value !== null && typeof value === 'object' && !Array.isArray(value) ? Object.entries(value) : [];
  const isString = (entry: readonly [string, unknown]): entry is [string, string] => typeof entry[1] === 'string';
  if (typeof value !== 'object' || Array.isArray(value) || !entries.every(isString)) {
    throw invalid(`Meta must be a map of strings, got ${JSON.stringify(value)}`);
  }
  return Object.fromEntries(entries.filter(isString));
}

function flag(fields: Fields, name: string): boolean {
  const value = fields.get(name.toLowerCase()) ?? false;
  if (typeof value === 'boolean') return value;
  throw invalid(`${name} must be true or false, got ${JSON.stringify(value)}`);
}

const invalid = (reason: string) => nodeError('NODE_CHANGE_INVALID', reason);
