import { count, fields, type Infer, type Schema } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { isTableName } from '../table/table.js';

const tableName: Schema<string> = v.pipe(v.string(), v.check(isTableName));

export const TABLE_HEADER = fields({
  name: tableName,
  index: count,
  rows: count,
});
/** A table of a snapshot. */
interface TableHeader extends Infer<typeof TABLE_HEADER> {}

/** The contents of a snapshot. */
export interface SnapshotSummary {
  /** Version of the format. */
  readonly version: number;
  readonly id: string;
  /** Index of the state. */
  readonly index: number;
  /** Leader's term and time of creation in Unix milliseconds; `undefined` if the snapshot does not include them. */
  readonly term: number | undefined;
  readonly createdMs: number | undefined;
  /** `bytes` is the size of a table's rows in the snapshot. */
  readonly tables: readonly (TableHeader & { readonly bytes: number })[];
  /** Size of the state in the snapshot, before compression. */
  readonly bytes: number;
  /** Checksum of the state in the snapshot, hexadecimal. */
  readonly sha256: string;
}

export interface SnapshotOptions {
  readonly signal?: AbortSignal;
  /** Origin to be recorded in the snapshot. */
  readonly made?: { readonly term: number; readonly createdMs: number };
}
