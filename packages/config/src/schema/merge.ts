import { Secret } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import {
  defaultsOf,
  fieldName,
  type Block,
  type Field,
  type FreeForm,
  type NamedBlocksField,
  type StringsField,
} from './field.js';
import type { Layer, NamedLayer } from './layer.js';
import { mergePlain } from './plain-form.js';

interface MergeOptions {
  /** Whether `0` and `false` replace earlier values, for every setting. */
  readonly zeroCounts?: boolean;
}

/**
 * Merges a source into `base`, each setting by the rule of its kind. `base` may be a full configuration or another layer;
 * settings that the source omits keep their values.
 */
export function mergeLayers<T extends Layer>(base: T, layer: Layer, schema: Block, options: MergeOptions = {}): T {
  const merged: Record<string, unknown> = { ...base };
  for (const [key, field] of Object.entries(schema)) {
    const name = fieldName(key, field);
    if (!(name in layer)) continue;
    merged[name] = mergeValue(base[name], layer[name], field, options);
  }
  return merged as T;
}

function mergeValue(base: unknown, value: unknown, field: Field, options: MergeOptions): unknown {
  if (options.zeroCounts === true && (value === 0 || value === false)) return value;
  switch (field.kind) {
    case 'string':
      return value === '' && base !== undefined ? base : value;
    case 'secret':
      return value instanceof Secret && value.isEmpty && base !== undefined ? base : value;
    case 'bool':
      return base === true || value === true;
    case 'int':
    case 'duration':
      return value === 0 && field.zeroCounts !== true && base !== undefined ? base : value;
    case 'size':
      return value === 0 && base !== undefined ? base : value;
    case 'nullableBool':
    case 'nullableInt':
      return value;
    case 'strings':
      return mergeStrings(base as readonly string[] | undefined, value as readonly string[], field);
    case 'stringMap':
      return { ...(base as object | undefined), ...(value as object) };
    case 'free':
      return (field.isPlain === true ? mergePlain : mergeFree)(base as FreeForm | undefined, value as FreeForm);
    case 'block':
      // Limits omitted from a block that replaces an earlier one are zero, not their defaults.
      return field.merge === 'whole'
        ? { ...zerosOf(field.block), ...(value as Layer) }
        : mergeLayers((base ?? {}) as Layer, value as Layer, field.block, options);
    case 'namedBlocks':
      return mergeNamed(base, value as readonly NamedLayer[], field, options);
  }
}

function mergeStrings(
  base: readonly string[] | undefined,
  value: readonly string[],
  { emptyCounts = false, merge }: StringsField,
): readonly string[] {
  if (merge === 'append') return [...(base ?? []), ...value];
  return value.length === 0 && !emptyCounts && base !== undefined ? base : value;
}

/** Merges maps key by key; any other value replaces the earlier one. */
function mergeFree(base: FreeForm | undefined, value: FreeForm): FreeForm {
  const isMap = (form: FreeForm | undefined): form is { readonly [key: string]: FreeForm } => isObject(form);
  return isMap(base) && isMap(value) ? { ...base, ...value } : value;
}

const zerosOf = (settings: Block): Layer =>
  Object.fromEntries(
    Object.entries(settings).map(([key, field]) => [
      fieldName(key, field),
      field.kind === 'nullableBool' || field.kind === 'bool' ? false : 0,
    ]),
  );

/**
 * Merges named blocks. In a layer they stay a list of the given settings; in a configuration they are full blocks. The
 * presence of `settings` tells the two apart.
 */
function mergeNamed(
  base: unknown,
  layers: readonly NamedLayer[],
  field: NamedBlocksField,
  options: MergeOptions,
): unknown {
  const known = (base ?? []) as readonly (NamedLayer | (Layer & { readonly name: string }))[];
  if (base === undefined || known.some((item) => 'settings' in item)) return [...known, ...layers];
  const byName = new Map(known.map((item) => [item.name, item as Layer]));
  for (const { name, settings } of layers) {
    const before = byName.get(name) ?? { ...defaultsOf(field.block), name };
    byName.set(name, { ...mergeLayers(before, settings, { ...field.block, ...field.keyless }, options), name });
  }
  return [...byName.values()];
}
