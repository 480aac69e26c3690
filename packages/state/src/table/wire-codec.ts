import type { WireSchema } from '@steppe/domain';
import { encodeJson } from '@steppe/values';
import { rowEncoder, type EncodedObject } from './row-encoder.js';
import type { RowCodec, RowIndexes, Unindexed } from './table.js';

type Fields = Readonly<Record<string, unknown>>;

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
 * Stores rows as a schema describes them, without zero values that are also the default.
 * @param name - name of the row type in error messages
 * @param options.sparse - whether to omit all zero values; the schema must read absent fields as zero values
 * @param options.required - as for {@link wireCodec}
 */
export function schemaCodec<Row extends RowIndexes>(
  schema: WireSchema<Row>,
  name: string,
  { sparse = false, required = [] }: { readonly sparse?: boolean; readonly required?: readonly string[] } = {},
): RowCodec<Unindexed<Row>> {
  const encode = rowEncoder(schema, name, { sparse, required });
  let last: EncodedObject | undefined;
  let lastRow: object | undefined;
  // The fields that a row keeps have been decoded before.
  const decodeChanges = (row: Fields, previous: Fields): Unindexed<Row> =>
    ((row === lastRow && last) || encode(row)).read((key) =>
      row[key] === previous[key] ? previous[key] : undefined,
    ) as Row;
  return {
    encode: (row) => {
      last = encode(row);
      lastRow = row;
      return last.text;
    },
    // Every write decodes the row that it has just encoded.
    decode: (text) => (text === last?.text ? (last.read() as Row) : schema.decode(parseWith(required, text), name)),
    ...(sparse && required.length === 0 && { decodeChanges }),
  };
}

function parseWith(required: readonly string[], text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (typeof value !== 'object' || value === null) throw new Error('it is not an object');
  const missing = required.find((key) => !Object.hasOwn(value, key));
  if (missing !== undefined) throw new Error(`it lacks ${missing}`);
  return value;
}

/** Encoded in place of a row's indexes, which are stored separately. */
export const UNINDEXED = { createIndex: 0, modifyIndex: 0 };
