import type { WireSchema } from '@steppe/domain';
import { encodeJson } from '@steppe/domain';
import type { RowCodec, RowIndexes, Unindexed } from './table.js';

/** Stores rows in the API's format. @param required - keys that every release has written, if only as `null` */
export const wireCodec = <Row>(
  encode: (row: Row) => unknown,
  decode: (value: unknown) => Row,
  required: readonly string[],
): RowCodec<Row> => ({
  encode: (row) => encodeJson(encode(row)),
  decode: (text) => decode(parseWith(required, text)),
});

/**
 * Stores rows as a schema describes them.
 * @param name - name of the row type in error messages
 * @param options.sparse - whether to omit zero values; the schema must read absent fields as zero values
 * @param options.required - as for {@link wireCodec}
 */
export const schemaCodec = <Row extends RowIndexes>(
  schema: WireSchema<Row>,
  name: string,
  { sparse = false, required = [] }: { readonly sparse?: boolean; readonly required?: readonly string[] } = {},
): RowCodec<Unindexed<Row>> => ({
  // The row's indexes are absent here, which the schema writes as 0.
  encode: (row) => (sparse ? schema.writeSparse(row as Row) : schema.write(row as Row)),
  decode: (text) => schema.decode(parseWith(required, text), name),
});

function parseWith(required: readonly string[], text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (typeof value !== 'object' || value === null) throw new Error('it is not an object');
  const missing = required.find((key) => !Object.hasOwn(value, key));
  if (missing !== undefined) throw new Error(`it lacks ${missing}`);
  return value;
}

/** Encoded in place of a row's indexes, which are stored separately. */
export const UNINDEXED = { createIndex: 0, modifyIndex: 0 };
