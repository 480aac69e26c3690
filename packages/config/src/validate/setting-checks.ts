import { parseLogLevel } from '@steppe/runtime';
import { goQuote, similarWord } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { configError, type ConfigError } from '../errors.js';
import { fieldName, type Block, type Field } from '../schema/field.js';
import type { Layer } from '../schema/layer.js';

/** The keys of a configuration that no file can set. */
export const OUTSIDE_SCHEMA = ['devMode', 'files'];

/** @param path - such as `config.acl.enabled` */
export const invalidSetting = (path: string, key: string, problem: string): ConfigError =>
  configError({ code: 'CONFIG_INVALID', key }, `${path} ${problem}`);

export const unknownSetting = (path: string, key: string, similar: string | undefined): ConfigError =>
  invalidSetting(`${path}.${key}`, key, `is not a setting${similar === undefined ? '' : `; did you mean ${similar}?`}`);

/** @param others - keys that are allowed besides those of the schema @throws CONFIG_INVALID */
export function refuseUnknownKeys(values: Layer, schema: Block, path: string, others: readonly string[] = []): void {
  const names = new Map(Object.entries(schema).map(([key, field]) => [key, fieldName(key, field)]));
  const known = [...names.values(), ...others];
  const unknown = Object.keys(values).find((key) => !known.includes(key));
  if (unknown === undefined) return;
  const spelledAsInFile = names.get(similarWord(unknown, names.keys()) ?? '');
  throw unknownSetting(path, unknown, names.get(unknown) ?? similarWord(unknown, known) ?? spelledAsInFile);
}

/** Checks a value, but not the settings inside of a block. @throws CONFIG_INVALID */
export function checkValue(value: unknown, field: Field, path: string, key: string): void {
  const problem = problemOf(value, field);
  if (problem !== undefined) throw invalidSetting(path, key, problem);
}

/** @throws CONFIG_INVALID unless the item of a list is a block with a name */
export function checkNamed(item: unknown, path: string): asserts item is Layer & { readonly name: string } {
  if (!isObject(item)) throw invalidSetting(path, 'name', mustBe('an object', item));
  if (typeof item['name'] !== 'string') throw invalidSetting(`${path}.name`, 'name', mustBe('a string', item['name']));
}

function problemOf(value: unknown, field: Field): string | undefined {
  switch (field.kind) {
    case 'string':
      if (typeof value !== 'string') return mustBe('a string', value);
      return isKnown(value, field.oneOf) ? undefined : mustBe(`one of ${field.oneOf?.join(', ')}`, value);
    case 'bool':
    case 'nullableBool':
      return typeof value === 'boolean' || value === field.default ? undefined : mustBe('true or false', value);
    case 'int':
    case 'duration':
    case 'size':
      return isNumber(value) ? undefined : mustBe('a number', value);
    case 'nullableInt':
      return isNumber(value ?? 0) ? undefined : mustBe('a number', value);
    case 'strings':
    case 'namedBlocks':
      return Array.isArray(value) ? undefined : mustBe('a list', value);
    case 'block':
    case 'stringMap':
      return isObject(value) ? undefined : mustBe('an object', value);
    case 'secret':
      // The message must not show the value.
      if (isObject(value)) return undefined;
      return value === undefined ? 'is missing' : 'must be a Secret';
    case 'free':
      return undefined;
  }
}

const isNumber = (value: unknown): boolean => typeof value === 'number' && !Number.isNaN(value);

const isKnown = (text: string, known: readonly string[] | undefined): boolean =>
  known === undefined ||
  text === '' ||
  known.includes(text.toLowerCase()) ||
  (known.includes('warn') && parseLogLevel(text) !== undefined);

const mustBe = (what: string, value: unknown): string =>
  value === undefined ? 'is missing' : `must be ${what}${typeof value === 'string' ? `, got ${goQuote(value)}` : ''}`;
