import { Secret, similarWord } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { AGENT_SCHEMA } from '../schema/agent-schema.js';
import { fieldName, type Block, type Field, type NamedBlocksField } from '../schema/field.js';
import type { Layer, NamedLayer } from '../schema/layer.js';
import {
  checkNamed,
  checkValue,
  invalidSetting,
  OUTSIDE_SCHEMA,
  refuseUnknownKeys,
  unknownSetting,
} from '../validate/setting-checks.js';

/**
 * Decodes settings that a program has written.
 * @throws CONFIG_INVALID naming a setting that is unknown or has the wrong type
 */
export const settingsLayer = (settings: unknown): Layer =>
  blockLayer(settings, AGENT_SCHEMA, 'settings', OUTSIDE_SCHEMA);

function blockLayer(values: unknown, schema: Block, path: string, others: readonly string[] = []): Layer {
  if (!isObject(values)) throw invalidSetting(path, '', 'must be an object');
  refuseUnknownKeys(values, schema, path, others);
  const layer: Record<string, unknown> = {};
  for (const [key, field] of Object.entries(schema)) {
    const name = fieldName(key, field);
    const value = values[name];
    // For a nullable integer, `undefined` is a value.
    const isGiven = field.kind === 'nullableInt' ? name in values : value !== undefined;
    if (isGiven) layer[name] = decodeValue(value, field, `${path}.${name}`, key);
  }
  return layer;
}

function decodeValue(value: unknown, field: Field, path: string, key: string): unknown {
  if (field.kind === 'secret' && typeof value === 'string') return new Secret(value);
  checkValue(value, field, path, key);
  if (field.kind === 'block') return blockLayer(value, field.block, path);
  if (field.kind === 'namedBlocks') {
    return (value as readonly unknown[]).map((item, at) => namedLayer(item, field, `${path}[${at}]`));
  }
  if (field.kind === 'free') checkFreeKeys(value, field.contents, path);
  return value;
}

/** Takes `{ name, … }` as in a configuration, or `{ name, settings: { … } }` as in a layer. */
function namedLayer(item: unknown, field: NamedBlocksField, path: string): NamedLayer {
  checkNamed(item, path);
  const { name } = item;
  const isNested = 'settings' in item;
  if (isNested) refuseUnknownKeys(item, {}, path, ['name', 'settings']);
  const inner = isNested ? `${path}.settings` : path;
  const settings = blockLayer(isNested ? item['settings'] : item, { ...field.block, ...field.keyless }, inner, [
    'name',
  ]);
  const { contents = {} } = field;
  if (Object.hasOwn(contents, name)) checkFreeKeys(settings['config'], contents[name], `${inner}.config`);
  return { name, settings };
}

/** Free-form blocks have the keys of files. Whoever reads such a block checks its values. */
function checkFreeKeys(form: unknown, schema: Block | undefined, path: string): void {
  if (schema === undefined) return;
  for (const [key, value] of [form]
    .flat()
    .filter(isObject)
    .flatMap(Object.entries<unknown>)) {
    const field = Object.hasOwn(schema, key.toLowerCase()) ? schema[key.toLowerCase()] : undefined;
    if (field === undefined) throw unknownSetting(path, key, similarWord(key, Object.keys(schema)));
    if (field.kind === 'block') checkFreeKeys(value, field.block, `${path}.${key}`);
  }
}
