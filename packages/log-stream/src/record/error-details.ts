import type { LogFields } from '@steppe/runtime';
import { isError, readMember, type Redactor } from '@steppe/values/log-values/internal';
import { isObject } from '@steppe/values/internal';
import { textValue } from '../format/text-value.js';

/** Limits the causes and aggregated errors of one stack. */
const MAX_ERRORS = 32;
/** Limits the objects that are searched for errors in one record. */
const MAX_SEARCHED = 256;
const IN_STACK = new Set(['name', 'message', 'stack', 'cause']);

/**
 * Adds `<key>.stack` for each error among the fields, at any depth, and a field such as `<key>.code` for each of its simple
 * properties. Objects are left out, because HTTP clients attach whole requests with their credentials. Never throws.
 * @returns the same object if it has no error
 */
export function withErrorDetails(fields: LogFields, redactor: Redactor): LogFields {
  try {
    for (const key in fields) {
      if (typeof fields[key] !== 'object') continue;
      const details = findDetails(fields, redactor);
      // The caller's own fields win, and come first.
      return details === undefined ? fields : { ...fields, ...details, ...fields };
    }
  } catch {
    // A log call must not fail because of a getter.
  }
  return fields;
}

/**
 * The stack of an error, followed by those of the errors that it aggregates and of its causes, in the form of pino's default
 * serializer. Also takes errors that were serialized as objects. Never throws.
 */
export function fullStack(error: unknown, redactor: Redactor): string {
  const seen = new Set<unknown>();
  const lines: string[] = [];
  const add = (value: unknown, label: string, indent: string): void => {
    if (lines.length > MAX_ERRORS) return;
    const text =
      lines.length === MAX_ERRORS ? '[more errors]' : seen.has(value) ? '[circular]' : ownStack(value, redactor);
    lines.push(`${indent}${label}${text.replaceAll('\n', `\n${indent}`)}`);
    if (!isObject(value) || seen.has(value)) return;
    seen.add(value);
    const errors = value['errors'] ?? value['aggregateErrors'];
    if (Array.isArray(errors)) for (const each of errors.slice(0, MAX_ERRORS)) add(each, 'includes: ', `${indent}  `);
    if (value['cause'] !== undefined) add(value['cause'], 'caused by: ', indent);
  };
  try {
    add(error, '', '');
  } catch {
    // A getter failed; the stacks up to it are still useful.
  }
  return lines.join('\n');
}

/** A cause can be any value, such as the response of an HTTP client. */
function ownStack(error: unknown, redactor: Redactor): string {
  const own = isObject(error) ? error['stack'] || error['message'] || error : error;
  return textValue(typeof own === 'string' ? redactor.text(own) : redactor.detail('cause', own));
}

/** Searches breadth first, so that the limit spares the errors near the top. */
function findDetails(fields: LogFields, redactor: Redactor): Record<string, unknown> | undefined {
  let details: Record<string, unknown> | undefined;
  const pending: (readonly [prefix: string, parent: LogFields])[] = [['', fields]];
  for (const [prefix, parent] of pending) {
    for (const key of keysOf(parent)) {
      const value = readMember(parent, key);
      if (typeof value !== 'object' || value === null) continue;
      if (isError(value)) addDetails((details ??= {}), prefix + key, value, redactor);
      else if (pending.length < MAX_SEARCHED && isSearched(value) && !pending.some(([, known]) => known === value))
        pending.push([`${prefix}${key}.`, value as LogFields]);
    }
  }
  return details;
}

/** An object with `toJSON` decides itself what it shows. */
export function isSearched(value: object): boolean {
  try {
    return !('toJSON' in value) && !ArrayBuffer.isView(value);
  } catch {
    return false;
  }
}

function keysOf(value: object): readonly string[] {
  try {
    return Object.keys(value);
  } catch {
    // One proxy must not cost the other errors their stacks.
    return [];
  }
}

function addDetails(details: Record<string, unknown>, key: string, error: object, redactor: Redactor): void {
  for (const name of keysOf(error)) {
    const value = readMember(error, name);
    if (!IN_STACK.has(name) && ['string', 'number', 'boolean', 'bigint'].includes(typeof value))
      details[`${key}.${name}`] = redactor.detail(`${key}.${name}`, value);
  }
  details[`${key}.stack`] = redactor.field(`${key}.stack`, fullStack(error, redactor));
}
