import { isObject } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import { jsonSyntaxProblem } from '@steppe/domain/internal';
import { decodeText, errorMessage } from '@steppe/values';
import { apiError } from '../errors/api-error.js';

export interface BodyLimits {
  /** Bytes. */
  readonly maxBytes: number;
}

/** The limit for routes that read the bodies of callers without any permission. */
export const SMALL_BODY: BodyLimits = { maxBytes: 64 * 1_024 };

const JSON_TYPE = /^application\/(.+\+)?json\b/i;

/**
 * Reads a body in chunks, with backpressure. The handler may stop reading early and still reply: the rest is discarded.
 * @throws BODY_READ_BEFORE
 */
export async function* streamBody(request: IncomingMessage): AsyncGenerator<Uint8Array> {
  const whole = preParsedBody(request);
  try {
    if (whole !== undefined) yield whole;
    // Destroying the request would close the connection that the reply needs.
    else yield* request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  } finally {
    request.resume();
  }
}

/**
 * Decodes a body as text, without surrounding whitespace and byte order mark.
 * @throws BODY_INVALID if it is not valid text
 */
export function bodyText(body: Buffer): string {
  try {
    return decodeText(body).trim();
  } catch (error) {
    // Differs from Nomad, which stores replacement characters for invalid bytes.
    throw apiError('BODY_INVALID', errorMessage(error));
  }
}

/**
 * Decodes a JSON object as leniently as Go: keys match in any case, unknown keys are ignored, `null` means absent, and
 * text after the first value is ignored.
 * @returns the object with lower-case keys
 * @throws BODY_EMPTY, BODY_INVALID
 */
export function decodeJsonObject(body: Buffer): ReadonlyMap<string, unknown> {
  const text = bodyText(body);
  if (text === '') throw apiError('BODY_EMPTY');
  const value = parseFirstValue(text);
  if (value === null) return new Map();
  const fields = fieldsByLowerCaseName(value);
  if (fields !== undefined) return fields;
  throw apiError(
    'BODY_INVALID',
    `json: cannot unmarshal ${Array.isArray(value) ? 'array' : typeof value} into an object`,
  );
}

/** The fields of a decoded JSON object by lower-case name, without `null` values; `undefined` for other values. */
export function fieldsByLowerCaseName(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (!isObject(value)) return undefined;
  return new Map(
    Object.entries(value)
      .filter(([, field]) => field !== null)
      .map(([key, field]) => [key.toLowerCase(), field]),
  );
}

/**
 * Maximum nesting of lists and objects in a body: more than any real request has, and less than recursive code can
 * handle.
 */
const MAX_DEPTH = 200;

/**
 * Parses the first JSON value in a string; anything after an object or array is ignored, as in Go.
 * @throws BODY_INVALID, also if the value is nested too deeply
 */
export function parseFirstValue(text: string): unknown {
  const value = parseValue(text);
  if (isDeeper(value, MAX_DEPTH)) {
    throw apiError('BODY_INVALID', `invalid JSON: lists and objects are nested more than ${MAX_DEPTH} levels deep`);
  }
  return value;
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  for (const key in value) if (isDeeper((value as Readonly<Record<string, unknown>>)[key], levels - 1)) return true;
  return false;
}

/** Longest input for which a syntax error reports its line, which requires a slower parser. */
const MAX_LOCATED = 256 * 1_024;

function parseValue(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    const end = endOfFirstObject(text);
    if (end !== undefined && end < text.length) return parseValue(text.slice(0, end));
    const problem = text[0] === '{' && text.length <= MAX_LOCATED ? jsonSyntaxProblem(text) : undefined;
    throw apiError('BODY_INVALID', `invalid JSON: ${problem ?? (error as SyntaxError).message}`);
  }
}

/** Finds the end of the object or list at the start of the text by counting brackets outside strings. */
function endOfFirstObject(text: string): number | undefined {
  if (text[0] !== '{' && text[0] !== '[') return undefined;
  let depth = 0;
  let inString = false;
  for (let i = 0; i < text.length; i += 1) {
    const char = text[i];
    if (inString) {
      if (char === '\\') i += 1;
      else if (char === '"') inString = false;
    } else if (char === '"') inString = true;
    else if (char === '{' || char === '[') depth += 1;
    else if (char === '}' || char === ']') {
      depth -= 1;
      if (depth === 0) return i + 1;
    }
  }
  return undefined;
}

/**
 * The body of a request that a body parser of a host application has already read, re-encoded from `request.body`.
 * `undefined` if the body has not been read.
 * @throws BODY_READ_BEFORE if the parser left nothing that can be encoded
 */
function preParsedBody(request: IncomingMessage): Buffer | undefined {
  if (!request.readableDidRead) return request.readableEnded ? Buffer.alloc(0) : undefined;
  const body: unknown = 'body' in request ? request.body : undefined;
  if (typeof body === 'string' || body instanceof Uint8Array) return Buffer.from(body);
  const isJson = JSON_TYPE.test(request.headers['content-type'] ?? '');
  if (body !== undefined && isJson) return Buffer.from(JSON.stringify(body));
  // NestJS can keep the bytes here, and so do many `verify` functions of body parsers.
  if ('rawBody' in request && request.rawBody instanceof Uint8Array) return Buffer.from(request.rawBody);
  throw apiError('BODY_READ_BEFORE');
}
