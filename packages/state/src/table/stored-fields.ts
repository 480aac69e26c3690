import type { AnyWireField, AnyWireSchema, WireField } from '@steppe/domain';
import { textList } from '@steppe/domain';
import { decodeStored } from '@steppe/domain/internal';
import type { RowCodec } from './table.js';

/**
 * Stores rows as plain JSON, and checks them against a schema, of which only the keys, types and defaults matter.
 * @param required - fields that every release has written, and that have no harmless default
 */
export const checkedJsonCodec = <Row>(
  schema: AnyWireSchema,
  required: readonly (keyof Row & string)[],
): RowCodec<Row> => ({
  encode: (row) => JSON.stringify(row),
  decode: (text) => decodeStored<Row>(schema, JSON.parse(text), { name: 'row', required }),
});

/** Declares several fields of one type. */
export const fieldsOf = (
  field: (name: string) => AnyWireField,
  ...keys: readonly string[]
): Readonly<Record<string, AnyWireField>> => Object.fromEntries(keys.map((key) => [key, field(key)]));

export const numberList = (): WireField<readonly unknown[]> => ({
  ...(textList('') as AnyWireField),
  type: { kind: 'list', of: { kind: 'decimal' } },
});
