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

/** Takes over the rows that have been read since its last call, so that the reader need not keep them. */
export type BatchSink = (batch: StateImage) => Promise<void>;

/** A batch ends with the row that takes it to this size in the snapshot. */
const BATCH_BYTES = 256 * 1_024;

/** The records of a snapshot, checked and collected while it is read. */
export class SnapshotContent {
  readonly header: SnapshotHeader;
  readonly #sink: BatchSink | undefined;
  readonly #rows: readonly StoredRow[][];
  readonly #tableRows: number[];
  readonly #tableBytes: number[];
  #batchBytes = 0;

  /** @param first - the first record @param version - the expected version @throws STATE_SNAPSHOT_INVALID */
  constructor(first: object, version: number, sink: BatchSink | undefined) {
    this.header = checkedHeader(first, version);
    this.#sink = sink;
    this.#tableRows = this.header.tables.map(() => 0);
    this.#rows = this.header.tables.map(() => []);
    this.#tableBytes = this.header.tables.map(() => 0);
  }

  /** @param bytes - size of the record in the snapshot @throws STATE_SNAPSHOT_INVALID */
  async add(record: object, bytes: number): Promise<void> {
    const [table, row] = checkedRow(record);
    const rows = this.#rows[table];
    if (rows === undefined) throw snapshotInvalid('a row refers to an unknown table');
    rows.push(row);
    this.#tableBytes[table] = (this.#tableBytes[table] ?? 0) + bytes;
    this.#tableRows[table] = (this.#tableRows[table] ?? 0) + 1;
    this.#batchBytes += bytes;
    if (this.#sink !== undefined && this.#batchBytes >= BATCH_BYTES) await this.#sink(this.#takeRows());
  }

  /** Returns the rows that no sink has taken. @throws STATE_SNAPSHOT_INVALID if rows are missing */
  finish(): StateImage {
    if (this.header.tables.some(({ rows }, i) => this.#tableRows[i] !== rows))
      throw snapshotInvalid('rows are missing');
    return this.#takeRows();
  }

  summary(file: Pick<SnapshotSummary, 'id' | 'bytes' | 'sha256'>): SnapshotSummary {
    return summaryOf(this.header, this.#tableBytes, file);
  }

  #takeRows(): StateImage {
    const { index, tables } = this.header;
    this.#batchBytes = 0;
    const images = tables.map(
      (table, i) => [table.name, { index: table.index, rows: this.#rows[i]?.splice(0) ?? [] }] as const,
    );
    return { index, tables: new Map(images) };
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
