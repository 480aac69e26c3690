import { SteppeError } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { isBase64 } from '../../wire/base64.js';
import { fieldInvalid, type WireField, type WireSchema, type WireType } from '../../wire/wire-schema.js';
import { JOB_WIRE } from '../job.js';
import type { DocumentBlock, DocumentValue, JobDocument } from './job-document.js';
import { zeroOf } from './zero-value.js';

/** Maximum nesting depth of lists and objects in a job. */
export const MAX_DEPTH = 100;

/**
 * Reads a job from submitted JSON. Field names match in any letter case, and unknown fields are ignored. Values must
 * have the exact type: a duration is a number of nanoseconds, and a string is not accepted as a number.
 * @param path - name of the job in errors
 * @throws FIELD_INVALID with the path of the field and the expected type
 */
export function readJobDocument(json: unknown, path = 'Job'): JobDocument {
  return readJob(json, path, false);
}

/** Like {@link readJobDocument}, but leaves out the fields that were not given, and the zeros that mean the same. */
export const readGivenFields = (json: unknown): JobDocument => readJob(json, 'Job', true);

function readJob(json: unknown, path: string, isSparse: boolean): JobDocument {
  // Later steps process the JSON recursively.
  const tooDeep = pathBelow(json, MAX_DEPTH);
  if (tooDeep === undefined) return readBlock(JOB_WIRE, json, path, isSparse);
  const place = path + tooDeep;
  throw new SteppeError(
    { code: 'FIELD_INVALID', path: place },
    `${place} is nested more than ${MAX_DEPTH} levels deep`,
  );
}

/** The path of the first list or object below so many levels. */
function pathBelow(json: unknown, levels: number): string | undefined {
  if (typeof json !== 'object' || json === null) return undefined;
  if (levels === 0) return '';
  for (const key in json) {
    const rest = pathBelow((json as Readonly<Record<string, unknown>>)[key], levels - 1);
    if (rest !== undefined) return Array.isArray(json) ? `[${key}]${rest}` : `.${key}${rest}`;
  }
  return undefined;
}

function readBlock(schema: WireSchema<unknown>, json: unknown, path: string, isSparse: boolean): DocumentBlock {
  if (!isObject(json)) throw fieldInvalid(path, 'an object', json);
  const block: Record<string, DocumentValue> = {};
  if (!isSparse) for (const field of Object.values(schema.fields)) block[field.name] = notGiven(field);
  const byName = namesOf(schema);
  for (const name in json) {
    const field = json[name] === null ? undefined : byName.get(name.toLowerCase());
    if (field === undefined) continue;
    const value = readValue(field.type, json[name], `${path}.${field.name}`, isSparse);
    const meansDefault = isSparse && (value === '' || value === 0) && field.written?.isAlways === true;
    block[field.name] = meansDefault ? null : value;
  }
  return block;
}

/** The fields of a schema by lower-case name, computed once. */
export function namesOf(schema: WireSchema<unknown>): ReadonlyMap<string, WireField<unknown>> {
  let names = NAMES.get(schema);
  if (names === undefined) {
    names = new Map(Object.values(schema.fields).map((field) => [field.name.toLowerCase(), field]));
    NAMES.set(schema, names);
  }
  return names;
}

const NAMES = new WeakMap<WireSchema<unknown>, ReadonlyMap<string, WireField<unknown>>>();

/** Value of a field that was not given. */
const notGiven = ({ type, written }: WireField<unknown>): DocumentValue =>
  written?.isAlways === true ? zeroOf(type) : null;

function readValue(type: WireType, json: unknown, path: string, isSparse: boolean): DocumentValue {
  switch (type.kind) {
    case 'text':
      if (typeof json !== 'string') throw fieldInvalid(path, 'a string', json);
      return json;
    case 'bytes':
      if (typeof json !== 'string' || !isBase64(json)) throw fieldInvalid(path, 'a base64 string', json);
      return json;
    case 'flag':
      if (typeof json !== 'boolean') throw fieldInvalid(path, 'true or false', json);
      return json;
    case 'decimal':
      if (typeof json !== 'number') throw fieldInvalid(path, 'a number', json);
      return json;
    case 'integer':
      return readInteger(json, path, 'an integer');
    case 'duration':
      return readInteger(json, path, 'a whole number of nanoseconds');
    case 'time':
      return readInteger(json, path, 'Unix nanoseconds');
    case 'any':
      return readAnything(json);
    case 'object':
      return readBlock(type.schema, json, path, isSparse);
    case 'list':
      if (!Array.isArray(json)) throw fieldInvalid(path, 'a list', json);
      return json.map((item, index) => readValue(type.of, item, `${path}[${index}]`, isSparse));
    case 'map':
      return readMap(type.of, json, path, isSparse);
  }
}

function readInteger(json: unknown, path: string, expected: string): number {
  if (typeof json !== 'number' || !Number.isInteger(json)) throw fieldInvalid(path, expected, json);
  return json;
}

/** In a map, `null` stands for the zero value of the map's value type. */
function readMap(of: WireType, json: unknown, path: string, isSparse: boolean): DocumentBlock {
  if (!isObject(json)) throw fieldInvalid(path, 'an object', json);
  const entries = Object.entries(json).map(([key, value]) => {
    const given = value === null ? zeroOf(of) : value;
    return [key, of.kind === 'any' ? readAnything(given) : readValue(of, given, `${path}.${key}`, isSparse)] as const;
  });
  return Object.fromEntries(entries);
}

const readAnything = (json: unknown): DocumentValue => {
  if (Array.isArray(json)) return json.map(readAnything);
  if (isObject(json)) return Object.fromEntries(Object.entries(json).map(([key, item]) => [key, readAnything(item)]));
  // HCL has integers beyond 2^53. A server gets them as JSON, which rounds them.
  if (typeof json === 'bigint') return Number(json);
  return isPlain(json) ? json : null;
};

const isPlain = (value: unknown): value is string | number | boolean =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
