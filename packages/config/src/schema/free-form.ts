import type { Hcl1Value } from '@steppe/hcl';
import type { Block, FreeForm } from './field.js';

/** Turns labels into nested keys. */
export const labelled = (labels: readonly string[], value: Hcl1Value): Hcl1Value =>
  labels.reduceRight<Hcl1Value>(
    (inner, key) => ({ kind: 'object', at: value.at, entries: [{ key, labels: [], value: inner, at: value.at }] }),
    value,
  );

/** Converts the value to its JSON form; a repeated key becomes a list. */
export function freeForm(value: Hcl1Value): FreeForm {
  switch (value.kind) {
    case 'string':
      return value.text;
    case 'number':
    case 'bool':
      return value.value;
    case 'null':
      return null;
    case 'list':
      return value.items.map(freeForm);
    case 'object': {
      const byKey = new Map<string, FreeForm[]>();
      for (const entry of value.entries) {
        byKey.set(entry.key, [...(byKey.get(entry.key) ?? []), freeForm(labelled(entry.labels, entry.value))]);
      }
      return Object.fromEntries(
        [...byKey].map(([key, values]) => [key, values.length === 1 ? (values[0] ?? null) : values]),
      );
    }
  }
}

/** Drops the keys that are not in the schema, and lowercases the others. */
export function withKnownKeys(value: Hcl1Value, schema: Block): Hcl1Value {
  if (value.kind === 'list') return { ...value, items: value.items.map((item) => withKnownKeys(item, schema)) };
  if (value.kind !== 'object') return value;
  const entries = value.entries.flatMap((entry) => {
    const key = entry.key.toLowerCase();
    const field = Object.hasOwn(schema, key) ? schema[key] : undefined;
    if (field === undefined) return [];
    return [{ ...entry, key, value: field.kind === 'block' ? withKnownKeys(entry.value, field.block) : entry.value }];
  });
  return { ...value, entries };
}
