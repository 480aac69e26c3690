import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { count, fields, list, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import type { StateImage, StoredRow } from '../change/commit.js';
import { isKey } from '../table/table.js';
import { snapshotInvalid } from './snapshot-invalid.js';
import { TABLE_HEADER, type SnapshotSummary } from './snapshot-summary.js';

const HEADER = fields({
  format: v.string(),
  version: count,
  index: count,
  /** Missing in snapshots of the first builds. */
  term: v.optional(count),
  createdMs: v.optional(count),
  tables: list(TABLE_HEADER),
});
/** The first record of a snapshot. */
export interface SnapshotHeader extends Infer<typeof HEADER> {}

/** A row: position of its table in the header, then the fields of a {@link StoredRow}. */
export type RowRecord = readonly [
  table: number,
  key: string,
  createIndex: number,
  modifyIndex: number,
  value: string,
  isUnreadable?: true,
];

export const FORMAT = 'steppe-snapshot';

/** The records of a snapshot, checked and collected while it is read. */
export class SnapshotContent {
  readonly header: SnapshotHeader;
  readonly #rows: readonly StoredRow[][];
  readonly #tableBytes: number[];

  /** @param first - the first record @param version - the expected version @throws STATE_SNAPSHOT_INVALID */
  constructor(first: object, version: number) {
    this.header = checkedHeader(first, version);
    this.#rows = this.header.tables.map(() => []);
    this.#tableBytes = this.header.tables.map(() => 0);
  }

  /** @param bytes - size of the record in the snapshot @throws STATE_SNAPSHOT_INVALID */
  add(record: object, bytes: number): void {
    const [table, row] = checkedRow(record);
    const rows = this.#rows[table];
    if (rows === undefined) throw snapshotInvalid('a row refers to an unknown table');
    rows.push(row);
    this.#tableBytes[table] = (this.#tableBytes[table] ?? 0) + bytes;
  }

  /** @throws STATE_SNAPSHOT_INVALID if rows are missing */
  image(): StateImage {
    const { index, tables } = this.header;
    if (tables.some((table, i) => this.#rows[i]?.length !== table.rows)) throw snapshotInvalid('rows are missing');
    const images = tables.map((table, i) => [table.name, { index: table.index, rows: this.#rows[i] ?? [] }] as const);
    return { index, tables: new Map(images) };
  }

  summary(file: Pick<SnapshotSummary, 'id' | 'bytes' | 'sha256'>): SnapshotSummary {
    return summaryOf(this.header, this.#tableBytes, file);
  }
}

export function summaryOf(
  { version, index, term, createdMs, tables }: SnapshotHeader,
  tableBytes: readonly number[],
  file: Pick<SnapshotSummary, 'id' | 'bytes' | 'sha256'>,
): SnapshotSummary {
  const sized = tables.map((table, i) => ({ ...table, bytes: tableBytes[i] ?? 0 }));
  return { version, index, term, createdMs, tables: sized, ...file };
}

/** Parses a record. @throws STATE_SNAPSHOT_INVALID */
export function parseRecord(text: Buffer): object {
  let content: unknown;
  try {
    content = JSON.parse(text.toString('utf8'));
  } catch {
    content = undefined;
  }
  if (typeof content === 'object' && content !== null) return content;
  throw snapshotInvalid('it is corrupt or not a Steppe snapshot');
}

function checkedHeader(content: object, known: number): SnapshotHeader {
  const { format, version } = content as Partial<SnapshotHeader>;
  if (format !== FORMAT) throw snapshotInvalid('it is not a Steppe snapshot');
  if (version !== known) throw snapshotInvalid(`its version is ${version}, but this release supports ${known}`);
  const header = tryDecodeValue(HEADER, content);
  if (header === undefined) throw snapshotInvalid('the header is corrupt');
  return header;
}

function checkedRow(record: object): [table: number, row: StoredRow] {
  const [table, key, createIndex, modifyIndex, value, isUnreadable] = Array.isArray(record)
    ? (record as readonly unknown[])
    : [];
  const hasTexts = typeof key === 'string' && typeof value === 'string';
  if (!hasTexts || !isKey(key) || !isIndex(table) || !isIndex(createIndex) || !isIndex(modifyIndex)) {
    throw snapshotInvalid('a row is corrupt');
  }
  return [table, { key, value, createIndex, modifyIndex, ...(isUnreadable === true ? { isUnreadable } : {}) }];
}

const isIndex = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
