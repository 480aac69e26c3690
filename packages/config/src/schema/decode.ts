import { parseByteSize } from '@steppe/domain';
import type { Hcl1Entry, Hcl1Object, Hcl1Value, Position } from '@steppe/hcl';
import { parseLogLevel } from '@steppe/runtime';
import { errorMessage, goQuote, isSteppeError, parseGoDuration, Secret, shorten, shortenQuoted } from '@steppe/values';
import { configError } from '../errors.js';
import { redactIfJoinQuery } from '../join/join-secrets.js';
import { block, fieldName, type Block, type Field, type NamedBlocksField, type StringField } from './field.js';
import { freeForm, labelled, withKnownKeys } from './free-form.js';
import type { Layer, NamedLayer } from './layer.js';
import { mergeLayers } from './merge.js';
import { mergePlain, plainForm } from './plain-form.js';

/** A location in the schema: names from the outermost block inwards. */
interface Place {
  readonly file: string;
  readonly path: readonly string[];
  readonly warn: (warning: string) => void;
  /** Whether unknown keys are warnings. */
  readonly isOpen?: boolean;
  /** Whether the case of keys matters, as it does for drivers. */
  readonly isExact?: boolean;
}

const silent = (): void => undefined;

/**
 * Decodes a parsed document into the settings it contains.
 * @param warn - called for what is skipped
 * @throws CONFIG_KEY_UNKNOWN, CONFIG_VALUE_INVALID naming file, line and key
 */
export function decodeDocument(document: Hcl1Object, schema: Block, file: string, warn: Place['warn'] = silent): Layer {
  return decodeBlock(document, schema, { file, path: [], warn });
}

function decodeBlock(object: Hcl1Object, schema: Block, place: Place): Layer {
  const entries = object.entries.map((entry) => {
    const key = entry.key.toLowerCase();
    return place.isExact !== true && Object.hasOwn(schema, key) ? { ...entry, key } : entry;
  });
  const unknown = entries.filter(({ key }) => !Object.hasOwn(schema, key));
  if (unknown[0] !== undefined && place.isOpen !== true) throw unknownKeys(unknown, unknown[0].at, place);
  for (const { key, at } of unknown)
    place.warn(`${shorten([...place.path, key].join('.'))} is not known (line ${at.line})`);
  let layer: Layer = {};
  for (const entry of entries) {
    const field = Object.hasOwn(schema, entry.key) ? schema[entry.key] : undefined;
    if (field === undefined) continue;
    const value = decodeEntry(entry, field, enter(place, entry.key, field));
    if (value !== undefined)
      layer = mergeLayers(layer, { [fieldName(entry.key, field)]: value }, { [entry.key]: field });
  }
  return layer;
}

const enter = (place: Place, key: string, { hasNoEffect, isOpen }: Field): Place => ({
  ...place,
  path: [...place.path, key],
  ...(isOpen === true && { isOpen }),
  // Another warning names the whole block.
  ...(hasNoEffect === true && { warn: silent }),
});

function unknownKeys(entries: readonly Hcl1Entry[], at: Position, { file, path }: Place): Error {
  const keys = [...new Set(entries.map(({ key }) => key))];
  // Nomad: the innermost block is named first.
  const text = [...path.toReversed(), 'unexpected keys', shorten(keys.join(', '))].join(' ');
  const key = [...path, keys[0]].join('.');
  return configError({ code: 'CONFIG_KEY_UNKNOWN', file, line: at.line, key }, `${text} (line ${at.line})`);
}

function decodeEntry(entry: Hcl1Entry, field: Field, place: Place): unknown {
  const { value, labels } = entry;
  // In JSON, null is the same as omitting the key.
  if (value.kind === 'null') return undefined;
  if (field.kind === 'namedBlocks') return decodeNamedBlocks(labels, value, field, place);
  if (field.kind === 'free') {
    if (field.isPlain === true) return decodePlain(labelled(labels, value), place);
    if (field.contents === undefined) return freeForm(labelled(labels, value));
    decodeEntry(entry, block(field.contents), place);
    return freeForm(withKnownKeys(value, field.contents));
  }
  if (labels.length > 0) throw invalid(value.at, place, `takes no label, got ${goQuote(labels[0] ?? '')}`);
  if (field.kind !== 'block') return decodeScalar(value, field, place);
  return objectsOf(value, place)
    .map((object) => decodeBlock(object, field.block, place))
    .reduce((merged, layer) => mergeLayers(merged, layer, field.block), field.implied ?? {});
}

function decodePlain(value: Hcl1Value, place: Place): unknown {
  // The value may be a secret, so the message does not show it.
  if (!isBlock(value)) throw invalid(value.at, place, 'must be a block');
  return objectsOf(value, place).map(plainForm).reduce(mergePlain, {});
}

/** Returns the objects of a block, or of a list of blocks. */
function objectsOf(value: Hcl1Value, place: Place): readonly Hcl1Object[] {
  const items = value.kind === 'list' ? value.items : [value];
  return items.map((item) => {
    if (item.kind !== 'object') throw invalid(item.at, place, `must be a block, got ${describe(item)}`);
    return item;
  });
}

function decodeNamedBlocks(
  labels: readonly string[],
  value: Hcl1Value,
  field: NamedBlocksField,
  place: Place,
): readonly NamedLayer[] {
  return objectsOf(value, place).flatMap((object): readonly NamedLayer[] => {
    if (labels[0] !== undefined) return [named(labels[0], object, field, place)];
    // JSON has no labels; there, the names are keys whose values are blocks.
    const isByName =
      object.entries.length > 0 &&
      object.entries.every(
        ({ key, value: inner }) => !Object.hasOwn(field.block, key) && key !== 'name' && isBlock(inner),
      );
    if (!isByName) return [named('', object, field, place)];
    return object.entries.flatMap((entry) =>
      objectsOf(entry.value, place).map((inner) => named(entry.key, inner, field, place)),
    );
  });
}

const isBlock = (value: Hcl1Value): boolean =>
  value.kind === 'object' || (value.kind === 'list' && value.items.every((item) => item.kind === 'object'));

function named(label: string, object: Hcl1Object, field: NamedBlocksField, place: Place): NamedLayer {
  const nameEntry = object.entries.find(({ key }) => key === 'name');
  const own = nameEntry?.value.kind === 'string' ? nameEntry.value.text : '';
  const rest = Object.hasOwn(field.block, 'name')
    ? object
    : { ...object, entries: object.entries.filter((entry) => entry !== nameEntry) };
  const name = label || own || field.defaultName;
  const { aliases = {} } = field;
  const meant = Object.hasOwn(aliases, name) ? aliases[name] : undefined;
  if (meant !== undefined) return named(meant, withoutMistakes(meant, rest, field, place), field, place);
  checkContents(name, object, field, place);
  const inner = field.defaultName === '' ? { ...place, warn: warnAbout(name, place) } : place;
  return { name, settings: decodeBlock(rest, field.block, inner) };
}

const warnAbout = (name: string, { path, warn }: Place): Place['warn'] => {
  return (warning) => warn(`${warning}, in ${path.at(-1)} ${goQuote(shorten(name))}`);
};

/** Drops the settings of `config` that {@link checkContents} would reject, with a warning. */
function withoutMistakes(name: string, object: Hcl1Object, field: NamedBlocksField, place: Place): Hcl1Object {
  const entries = object.entries.flatMap((config) => {
    if (config.key !== 'config') return [config];
    const parts = config.value.kind === 'list' ? config.value.items : [config.value];
    const settings = parts.flatMap((part) => (part.kind === 'object' ? part.entries : []));
    const configOf = (some: readonly Hcl1Entry[]): Hcl1Entry => ({
      ...config,
      labels: [],
      value: { kind: 'object', at: config.at, entries: some },
    });
    const valid = settings.filter((setting) => {
      try {
        checkContents(name, { ...object, entries: [configOf([setting])] }, field, place);
        return true;
      } catch (error) {
        place.warn(errorMessage(error));
        return false;
      }
    });
    return [configOf(valid)];
  });
  return { ...object, entries };
}

/** @throws CONFIG_KEY_UNKNOWN, CONFIG_VALUE_INVALID for errors in `config` */
function checkContents(
  name: string,
  { entries }: Hcl1Object,
  { contents = {} }: NamedBlocksField,
  { file, path, warn }: Place,
): void {
  const known = Object.hasOwn(contents, name) ? contents[name] : undefined;
  if (known === undefined) return;
  for (const entry of entries) {
    if (entry.key.toLowerCase() !== 'config') continue;
    decodeEntry(entry, block(known), { file, path: [...path, name, 'config'], warn, isExact: true });
  }
}

function decodeScalar(
  value: Hcl1Value,
  field: Exclude<Field, { kind: 'block' | 'namedBlocks' | 'free' }>,
  place: Place,
): unknown {
  switch (field.kind) {
    case 'string':
      return matching(oneOf(decodeString(value, place), field.oneOf, value, place), field, value, place);
    case 'secret':
      return new Secret(decodeString(value, place, true));
    case 'bool':
      return boolOf(value, place, field.isStrict);
    case 'nullableBool':
      return boolOf(value, place);
    case 'int':
      return inRange(
        field.isFractional === true && value.kind === 'number' ? value.value : integerOf(value, place),
        field,
        value,
        place,
      );
    case 'nullableInt':
      return inRange(integerOf(value, place), field, value, place);
    case 'duration':
      return durationOf(value, field, place);
    case 'size':
      return sizeOf(value, place);
    case 'strings':
      return stringsOf(value, place, field.someOf);
    case 'stringMap':
      return stringMapOf(value, place);
  }
}

/** Reads a string; a number is converted. */
function decodeString(value: Hcl1Value, place: Place, isSecret = false): string {
  if (value.kind === 'string' || value.kind === 'number') return value.text;
  throw invalid(value.at, place, isSecret ? 'must be a string' : `must be a string, got ${describe(value)}`);
}

function oneOf(text: string, allowed: readonly string[] | undefined, value: Hcl1Value, place: Place): string {
  if (allowed === undefined || text === '' || allowed.includes(text.toLowerCase())) return text;
  if (parseLogLevel(text) !== undefined && allowed.includes('warn')) return text;
  // Nomad: an invalid log level has its own message.
  if (place.path.join('.') === 'log_level') {
    const levels = allowed.map((level) => level.toUpperCase()).join(' ');
    throw rejected(
      value.at,
      place,
      `Invalid log level: ${shorten(text.toUpperCase())}. Valid log levels are: [${levels}]`,
    );
  }
  throw invalid(value.at, place, `must be one of ${allowed.join(', ')}, got ${goQuote(text)}`);
}

function matching(
  text: string,
  { pattern = /(?:)/, problem = '' }: Pick<StringField, 'pattern' | 'problem'>,
  value: Hcl1Value,
  place: Place,
): string {
  if (pattern.test(text)) return text;
  throw invalid(value.at, place, `${problem}, got ${goQuote(text)}`);
}

function boolOf(value: Hcl1Value, place: Place, isStrict = false): boolean {
  if (value.kind === 'bool') return value.value;
  const text = value.kind === 'string' || (value.kind === 'number' && !isStrict) ? value.text : '';
  if ((isStrict ? /^(true|1)$/ : /^(true|True|TRUE|t|T|1)$/).test(text)) return true;
  if ((isStrict ? /^(false|0)$/ : /^(false|False|FALSE|f|F|0)$/).test(text)) return false;
  throw invalid(value.at, place, `must be true or false, got ${describe(value)}`);
}

function integerOf(value: Hcl1Value, place: Place): number {
  const number =
    value.kind === 'number'
      ? value.value
      : value.kind === 'string' && /^-?\d+$/.test(value.text)
        ? Number(value.text)
        : Number.NaN;
  if (!Number.isSafeInteger(number)) throw invalid(value.at, place, `must be an integer, got ${describe(value)}`);
  return number;
}

function inRange(
  number: number,
  { min, max }: { readonly min: number; readonly max: number },
  value: Hcl1Value,
  place: Place,
): number {
  if (number >= min && number <= max) return number;
  // Zero means "not set", whatever the range.
  if (number === 0 && min > 0) return number;
  const range =
    min === max
      ? `must be ${min}`
      : max >= 2 ** 31 - 1
        ? `must be at least ${min}`
        : `must be between ${min} and ${max}`;
  throw invalid(value.at, place, `${range}, got ${number}`);
}

function durationOf(
  value: Hcl1Value,
  field: { readonly min: number; readonly parseError?: string },
  place: Place,
): number {
  const text = decodeString(value, place);
  if (text === '' && field.parseError === undefined) return 0;
  let ms: number;
  try {
    ms = Number(parseGoDuration(text)) / 1e6;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
    const problem =
      field.parseError === undefined
        ? `${place.path.at(-1)} can't parse time duration ${shorten(text)}`
        : `${field.parseError}: ${error.message}`;
    throw rejected(value.at, place, problem);
  }
  if (ms < field.min) throw invalid(value.at, place, `must be at least ${field.min}ms, got ${text}`);
  return ms;
}

function sizeOf(value: Hcl1Value, place: Place): number {
  const text = decodeString(value, place);
  try {
    return text === '' ? 0 : parseByteSize(text);
  } catch (error) {
    if (!isSteppeError(error, 'BYTE_SIZE_INVALID')) throw error;
    throw rejected(value.at, place, `${place.path.at(-1)} ${error.message}`);
  }
}

function stringsOf(value: Hcl1Value, place: Place, someOf?: readonly string[]): readonly string[] {
  if (value.kind !== 'list') throw invalid(value.at, place, `must be a list of strings, got ${describe(value)}`);
  if (someOf !== undefined && value.items.length === 0) throw invalid(value.at, place, 'must not be empty');
  return value.items.map((item) => oneOf(decodeString(item, place), someOf, item, place));
}

function stringMapOf(value: Hcl1Value, place: Place): Readonly<Record<string, string>> {
  const entries = objectsOf(value, place).flatMap((object) => object.entries);
  return Object.fromEntries(
    entries.map(({ key, value: item }) => [
      key,
      item.kind === 'bool' ? `${item.value}` : decodeString(item, { ...place, path: [...place.path, key] }),
    ]),
  );
}

function describe(value: Hcl1Value): string {
  switch (value.kind) {
    case 'string':
      return goQuote(redactIfJoinQuery(value.text));
    case 'number':
      return shorten(value.text);
    case 'bool':
      return `${value.value}`;
    case 'null':
      return 'null';
    case 'list':
      return 'a list';
    case 'object':
      return 'a block';
  }
}

const invalid = (at: Position, place: Place, problem: string): Error =>
  rejected(at, place, `${shorten(place.path.join('.'))} ${problem}`);

function rejected({ line }: Position, { file, path }: Place, message: string): Error {
  return configError(
    { code: 'CONFIG_VALUE_INVALID', file, line, key: path.join('.') },
    `${shortenQuoted(message)} (line ${line})`,
  );
}
