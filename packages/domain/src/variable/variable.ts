import { SteppeError } from '@steppe/values';
import { formatDurationMs, quote } from '@steppe/values/internal';
import type { DomainErrorDetail } from '../errors/errors.js';
import {
  duration,
  integer,
  mapOf,
  object,
  text,
  unixTime,
  wireSchema,
  type WireField,
  type WireOf,
} from '../wire/wire-schema.js';

/** Identifies a variable. */
export interface VariableKey {
  readonly namespace: string;
  readonly path: string;
}

/** Milliseconds; a string such as `15s` in JSON. */
const durationText = (name: string): WireField<number> => ({
  ...duration(name),
  encode: formatDurationMs,
  write: (value) => quote(formatDurationMs(value)),
});

export const LOCK_WIRE = wireSchema('VariableLock', {
  /** The lock id; whoever knows it holds the lock. */
  id: text('ID'),
  /** The lock expires if it is not renewed within twice this time. */
  ttlMs: durationText('TTL'),
  /** The lock delay: how long the variable cannot be locked after the lock expires. */
  delayMs: durationText('LockDelay'),
});
export type VariableLock = WireOf<typeof LOCK_WIRE>;

/** Reports a value of the wrong type in Nomad's words, and without the value. */
function notDecodable(value: unknown, type: string, path: string): SteppeError<DomainErrorDetail> {
  const kind = Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
  return new SteppeError(
    { code: 'FIELD_INVALID', path },
    `json: cannot unmarshal ${kind} into Go struct field VariableDecrypted.Items of type ${type}`,
  );
}

const ITEMS = mapOf('Items', {
  ...text(''),
  decode: (value, path) => {
    if (value !== null && typeof value !== 'string') throw notDecodable(value, 'string', path);
    return value ?? '';
  },
});

export const VARIABLE_WIRE = wireSchema('Variable', {
  namespace: text('Namespace'),
  path: text('Path'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
  createTimeMs: unixTime('CreateTime'),
  modifyTimeMs: unixTime('ModifyTime'),
  /** Strings by name. */
  items: {
    ...ITEMS,
    decode: (value, path) => {
      if (typeof value !== 'object' || Array.isArray(value)) throw notDecodable(value, 'structs.VariableItems', path);
      return ITEMS.decode(value, path);
    },
  } satisfies typeof ITEMS,
  lock: object('Lock', LOCK_WIRE),
});
/** A set of secret key-value pairs that jobs and users read by path. */
export type Variable = WireOf<typeof VARIABLE_WIRE>;
export type VariableItems = Variable['items'];
/** The metadata of a variable, visible without permission to read it. */
export type VariableMetadata = Omit<Variable, 'items'>;

/** The JSON form of a variable or of its metadata; without items or a lock, their fields are missing. */
export function encodeVariable(variable: VariableMetadata & Partial<Pick<Variable, 'items'>>): Record<string, unknown> {
  const { Items, Lock, ...metadata } = VARIABLE_WIRE.encode({ items: {}, ...variable });
  return { ...metadata, ...(Items === null ? {} : { Items }), ...(Lock === null ? {} : { Lock }) };
}
