import { decodeStored, type Schema } from '@steppe/domain/schema/internal';
import type { RowCodec } from './table.js';

/**
 * Stores rows as plain JSON, and checks them against a schema when they are read; see {@link decodeStored}.
 * @param required - fields that every release has written, and that have no harmless default
 */
export const checkedJsonCodec = <Row>(
  schema: Schema<Row>,
  required: readonly (keyof NoInfer<Row> & string)[],
): RowCodec<Row> => ({
  encode: (row) => JSON.stringify(row),
  decode: (text) => decodeStored(schema, JSON.parse(text), { name: 'row', required }),
});
