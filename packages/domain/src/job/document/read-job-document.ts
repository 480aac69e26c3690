import { SteppeError } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { isBase64 } from '../../wire/base64.js';
import { fieldInvalid, type WireField, type WireSchema, type WireType } from '../../wire/wire-schema.js';
import { JOB_WIRE } from '../job.js';
import type { DocumentBlock, DocumentValue, JobDocument } from './job-document.js';
import { zeroOf } from './zero-value.js';

/** Maximum nesting depth of lists and objects in a job. */
const MAX_DEPTH = 100;

/**
 * Reads a job from submitted JSON. Field names match in any letter case, and unknown fields are ignored. Values must
 * have the exact type: a duration is a number of nanoseconds, and a string is not accepted as a number.
 * @param path - name of the job in errors
 * @throws FIELD_INVALID with the path of the field and the expected type
 */
export function readJobDocument(json: unknown, path = 'Job'): JobDocument {
  assertDepth(json, path, MAX_DEPTH);
  return readBlock(JOB_WIRE, json, path);
}

/** Limits the depth of the parsed JSON, because later steps process it recursively. */
function assertDepth(json: unknown, path: string, levels: number): void {
  if (typeof json !== 'object' || json === null) return;
  if (levels === 0) {
    throw new SteppeError({ code: 'FIELD_INVALID', path }, `${path} is nested more than ${MAX_DEPTH} levels deep`);
  }
  for (const [key, item] of Object.entries(json)) {
    assertDepth(item, Array.isArray(json) ? `${path}[${key}]` : `${path}.${key}`, levels - 1);
  }
}

function readBlock(schema: WireSchema<unknown>, json: unknown, path: string): DocumentBlock {
  if (!isObject(json)) throw fieldInvalid(path, 'an object', json);
  const block: Record<string, DocumentValue> = {};
  for (const field of Object.values(schema.fields)) block[field.name] = notGiven(field);
  const byName = namesOf(schema);
  for (const [name, value] of Object.entries(json)) {
    const field = byName.get(name.toLowerCase());
    if (field === undefined || value === null) continue;
    block[field.name] = readValue(field.type, value, `${path}.${field.name}`);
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

function readValue(type: WireType, json: unknown, path: string): DocumentValue {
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
      return readBlock(type.schema, json, path);
    case 'list':
      if (!Array.isArray(json)) throw fieldInvalid(path, 'a list', json);
      return json.map((item, index) => readValue(type.of, item, `${path}[${index}]`));
    case 'map':
      return readMap(type.of, json, path);
  }
}

function readInteger(json: unknown, path: string, expected: string): number {
  if (typeof json !== 'number' || !Number.isInteger(json)) throw fieldInvalid(path, expected, json);
  return json;
}

/** In a map, `null` stands for the zero value of the map's value type. */
function readMap(of: WireType, json: unknown, path: string): DocumentBlock {
  if (!isObject(json)) throw fieldInvalid(path, 'an object', json);
  const entries = Object.entries(json).map(([key, value]) => {
    const given = value === null ? zeroOf(of) : value;
    return [key, of.kind === 'any' ? readAnything(given) : readValue(of, given, `${path}.${key}`)] as const;
  });
  return Object.fromEntries(entries);
}

const readAnything = (json: unknown): DocumentValue => {
  if (Array.isArray(json)) return json.map(readAnything);
  if (isObject(json)) return Object.fromEntries(Object.entries(json).map(([key, item]) => [key, readAnything(item)]));
  return isPlain(json) ? json : null;
};

const isPlain = (value: unknown): value is string | number | boolean =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
