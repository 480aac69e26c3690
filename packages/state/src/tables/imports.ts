import { fields, list, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const IMPORT_RECORD_ROW = fields({
  /** Such as `variables`. */
  kind: v.string(),
  /** The key of the object in its table. */
  key: v.string(),
  /** Identifies the source's version of the object. */
  revision: v.string(),
  /** The parts of the object that were not copied. */
  omissions: list(v.string()),
});
/** Records the import of an object. An object with a higher modify index than its record has changed since. */
export interface ImportRecord extends Infer<typeof IMPORT_RECORD_ROW>, RowIndexes {}

export const importKey = ({ kind, key }: Pick<ImportRecord, 'kind' | 'key'>): string => `${kind} ${key}`;

/** By {@link importKey}. */
export const IMPORT_RECORDS = defineTable<ImportRecord>({
  name: 'import_records',
  isBuiltIn: true,
  key: importKey,
  codec: checkedJsonCodec(IMPORT_RECORD_ROW, ['kind', 'key', 'revision']),
});
