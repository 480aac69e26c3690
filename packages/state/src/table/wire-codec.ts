import type { WireSchema } from '@steppe/domain';
import { encodeJson } from '@steppe/values';
import { rowEncoder, type EncodedPart } from './row-encoder.js';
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
  let last: EncodedPart | undefined;
  return {
    encode: (row) => (last = encode(row)).text,
    // Every write decodes the row that it has just encoded.
    decode: (text) => (text === last?.text ? (last.read() as Row) : schema.decode(parseWith(required, text), name)),
    ...(sparse && required.length === 0 && { decodeChanges: changeDecoder(schema, name) }),
  };
}

/** Decodes only the fields that differ from the stored row. Those of that row have been decoded before. */
function changeDecoder<Row extends RowIndexes>(
  schema: WireSchema<Row>,
  name: string,
): (row: Unindexed<Row>, previous: Unindexed<Row>) => Unindexed<Row> {
  const fields = Object.entries(schema.fields);
  const template: Readonly<Record<string, unknown>> = { ...(schema.empty as object) };
  return (row: Readonly<Record<string, unknown>>, previous: Readonly<Record<string, unknown>>) => {
    const result = { ...template };
    for (const [key, field] of fields) {
      const value = row[key];
      if (value === undefined || field.isZero(value)) continue;
      if (value === previous[key]) result[key] = previous[key];
      else {
        const written: unknown = JSON.parse(field.write(value));
        if (written !== null) result[key] = field.decode(written, `${name}.${field.name}`);
      }
    }
    return result as Unindexed<Row>;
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
