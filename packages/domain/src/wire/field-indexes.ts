import { compareBytes } from '@steppe/values';
import { quote } from '@steppe/values/internal';

interface Named {
  /** In JSON. */
  readonly name: string;
}

interface Entry<Field> {
  /** The name in TypeScript. */
  readonly key: string;
  readonly field: Field;
}

export interface ReadIndex<Field> {
  readonly byExactName: ReadonlyMap<string, Entry<Field>>;
  /** By the name in lower case, as is `refused`. */
  readonly byName: ReadonlyMap<string, Entry<Field>>;
  readonly refused: ReadonlyMap<string, Named & { readonly what: string }>;
}

/** An unsupported field has only a name. */
interface Writer<Field> extends Named, Entry<Field | undefined> {
  /** The text before the value, at the start of an object and after another field. */
  readonly first: string;
  readonly next: string;
}

export interface WriteIndex<Field> {
  /** In the order used in replies. */
  readonly sorted: readonly Writer<Field>[];
  readonly byName: ReadonlyMap<string, Writer<Field>>;
}

export function indexForReading<Field extends Named>(
  fields: Readonly<Record<string, Field>>,
  unsupported: Readonly<Record<string, string>>,
): ReadIndex<Field> {
  const known = Object.entries(fields).map(([key, field]) => ({ key, field }));
  return {
    byExactName: new Map(known.map((each) => [each.field.name, each])),
    byName: new Map(known.map((each) => [each.field.name.toLowerCase(), each])),
    refused: new Map(Object.entries(unsupported).map(([name, what]) => [name.toLowerCase(), { name, what }])),
  };
}

export function indexForWriting<Field extends Named>(
  fields: Readonly<Record<string, Field>>,
  unsupported: Readonly<Record<string, string>>,
): WriteIndex<Field> {
  const sorted = [
    ...Object.entries(fields).map(([key, field]) => [field.name, key, field] as const),
    ...Object.keys(unsupported).map((name) => [name, '', undefined] as const),
  ]
    .toSorted(([a], [b]) => compareBytes(a, b))
    .map(([name, key, field]) => ({ name, key, field, first: `{${quote(name)}:`, next: `,${quote(name)}:` }));
  return { sorted, byName: new Map(sorted.map((writer) => [writer.name, writer])) };
}
