import { UPLOAD_DIGEST } from '@steppe/domain/internal';
import { fields, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineRenamedTable } from '../table/renamed-table.js';
import type { RowIndexes } from '../table/table.js';

const UPLOAD_ROW = fields({
  namespace: v.string(),
  digest: v.pipe(v.string(), v.regex(UPLOAD_DIGEST)),
  size: v.number(),
  /** Until then it is kept for a job that is about to be submitted, Unix milliseconds; 0 once that has happened. */
  leaseEndMs: v.number(),
  /** When the leader found that no job version names it, Unix milliseconds; otherwise 0. */
  unusedSinceMs: v.number(),
});
/** An upload that a majority of the servers has stored. Its content is outside the state. */
export interface UploadRow extends Infer<typeof UPLOAD_ROW>, RowIndexes {}

export const uploadKey = ({ namespace, digest }: Pick<UploadRow, 'namespace' | 'digest'>): string =>
  `${namespace}/${digest}`;

/** By {@link uploadKey}. */
export const UPLOADS = defineRenamedTable<UploadRow>(
  {
    name: 'uploads',
    key: uploadKey,
    codec: checkedJsonCodec(UPLOAD_ROW, ['namespace', 'digest', 'size']),
    indexes: { digest: { values: ({ digest }) => digest } },
  },
  UPLOAD_ROW,
);
