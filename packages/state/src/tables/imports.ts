import { text, textList, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import type { RowIndexes } from '../table/table.js';
import { defineTable } from '../table/table.js';

/** Records the import of an object. An object with a higher modify index than its record has changed since. */
export interface ImportRecord extends RowIndexes {
  /** Such as `variables`. */
  readonly kind: string;
  /** The key of the object in its table. */
  readonly key: string;
  /** Identifies the source's version of the object. */
  readonly revision: string;
  /** The parts of the object that were not copied. */
  readonly omissions: readonly string[];
}

export const importKey = ({ kind, key }: Pick<ImportRecord, 'kind' | 'key'>): string => `${kind} ${key}`;

/** By {@link importKey}. */
export const IMPORT_RECORDS = defineTable<ImportRecord>({
  name: 'import_records',
  isBuiltIn: true,
  key: importKey,
  codec: checkedJsonCodec(wireSchema({ ...fieldsOf(text, 'kind', 'key', 'revision'), omissions: textList('') }), [
    'kind',
    'key',
    'revision',
  ]),
});
