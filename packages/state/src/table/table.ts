import { errorMessage } from '@steppe/values';
import { jsonProblem, originalOf, unreservedName } from '@steppe/values/internal';
import type { UnreadableRow } from '../change/commit.js';
import { stateError } from '../errors.js';

/** Indexes that every row has: those of the commits that created it and last changed it. */
export interface RowIndexes {
  readonly createIndex: number;
  readonly modifyIndex: number;
}

/** A row to be written. Its indexes come from the log. */
export type Unindexed<Row extends RowIndexes> = Omit<Row, keyof RowIndexes>;

/** Encodes rows as strings. What `encode` writes, this and later versions must be able to `decode`. */
export interface RowCodec<Row> {
  /** Throws for a row that `encode` would change. Called before each write. */
  check?(row: Row): void;
  encode(row: Row): string;
  /** Throws on invalid input. */
  decode(text: string): Row;
  /**
   * A faster way to the result of encoding and decoding `row`, which may keep the parts that it shares with `previous`.
   * @param previous - the stored row that it replaces
   */
  decodeChanges?(row: Row, previous: Row): Row;
}

/** A secondary index on a table. */
export interface TableIndex<Row> {
  /** Values to find a row by, ordered lexicographically; none to omit the row. Must depend only on the row. */
  values(row: Row): string | readonly string[] | undefined;
  /** Whether at most one row may have a value; default false. */
  readonly unique?: boolean;
}

/** A table declaration: how its rows are stored and found. Create one with {@link defineTable}. */
export interface Table<Row extends RowIndexes = RowIndexes> {
  /** Lower case, `a-z`, `0-9` and `_`; persisted, so it must not change. */
  readonly name: string;
  /** The primary key, which also determines the order of rows. */
  key(row: Unindexed<Row>): string;
  readonly codec: RowCodec<Unindexed<Row>>;
  readonly indexes: Readonly<Record<string, TableIndex<Row>>>;
  /** A field that takes the index of its write if it is written as 0; default none. */
  readonly writeIndex?: string;
  /** An object in the row whose `modifyIndex` takes the index of its write if it is written as 0; default none. */
  readonly indexedPart?: string;
  /** Whether the transactions of one commit may write the same row, which nobody may then check and set; default false. */
  readonly mergesWrites?: boolean;
  /** Whether this package declares the table. A store also accepts the declaration of another copy of the package. */
  readonly isBuiltIn?: boolean;
  /** Whether a stored row has the fields for which its codec has no harmless default; default: always. */
  isComplete?(row: Unindexed<Row>): boolean;
  /** The row that readers get for an unreadable one, for tables where its absence would do harm; default: none. */
  placeholder?(stored: UnreadableRow): Unindexed<Row> | undefined;
}

export type TableDefinition<Row extends RowIndexes> = Pick<Table<Row>, 'name' | 'key'> &
  Partial<Pick<Table<Row>, 'codec' | 'indexes' | 'mergesWrites' | 'isBuiltIn' | 'isComplete' | 'placeholder'>> & {
    readonly writeIndex?: keyof Row & string;
    readonly indexedPart?: keyof Row & string;
  };

/** Holds a namespace, the ID of a dispatched job and the name of a group at their limits, in any script. */
const MAX_KEY_BYTES = 8_192;
/** The limit of the first storage format. LMDB's keys can hold this, and the table's name. */
const SHORT_KEY_BYTES = 1_024;

/** Whether a key needs the second storage format. A character takes at most three bytes, so few are measured. */
export const isLongKey = (key: string): boolean =>
  3 * key.length > SHORT_KEY_BYTES && Buffer.byteLength(key) > SHORT_KEY_BYTES;

/**
 * Declares a table. Default codec: {@link jsonCodec}; default indexes: none.
 * @throws RangeError for a name that cannot be stored
 */
export function defineTable<Row extends RowIndexes>(definition: TableDefinition<Row>): Table<Row> {
  const { name, isBuiltIn } = definition;
  if (!(isBuiltIn === true ? isTableName(name) : PLAIN_NAME.test(name)))
    throw new RangeError(`invalid table name: ${name}`);
  return Object.freeze({ codec: jsonCodec<Unindexed<Row>>(), indexes: {}, ...definition });
}

const PLAIN_NAME = /^[a-z][a-z0-9_]{0,62}$/;

export const isTableName = (name: string): boolean => PLAIN_NAME.test(unreservedName(name));

/** Whether two declarations mean the same table. */
export const isSameTable = (a: Table, b: Table): boolean =>
  a === b || (a.name === b.name && a.isBuiltIn === true && b.isBuiltIn === true) || originalOf(a) === originalOf(b);

/**
 * Stores rows as JSON, which omits `undefined` fields. Refuses values that JSON would change, such as dates, maps and
 * `NaN`.
 */
export function jsonCodec<Row>(): RowCodec<Row> {
  return { check: checkJsonRow, encode: (row) => JSON.stringify(row), decode: (text) => JSON.parse(text) as Row };
}

function checkJsonRow(row: unknown): void {
  const found = jsonProblem(row);
  if (found !== undefined)
    throw new TypeError(`row${found.path} cannot be stored as JSON, because it is ${found.kind}`);
}

/** Encodes a non-negative integer as a string with the same sort order, for numeric indexes such as `createIndex`. */
export function orderedNumber(value: number): string {
  return value.toString(16).padStart(14, '0');
}

/** Whether engines can store a row with this key. */
export const isKey = (key: string): boolean =>
  key !== '' && !key.includes('\0') && Buffer.byteLength(key) <= MAX_KEY_BYTES;

/** @throws STATE_KEY_INVALID */
function checkKey(table: Table, key: string): void {
  if (isKey(key)) return;
  throw stateError(
    { code: 'STATE_KEY_INVALID', table: table.name },
    `a key of ${table.name} must have 1 to ${MAX_KEY_BYTES} bytes, and no NUL`,
  );
}

/**
 * A row that only lacks its indexes. Preparing it before the transaction takes most of the cost out of the write.
 * Create one with {@link prepareRow}.
 */
export interface PreparedRow<Row extends RowIndexes = RowIndexes> {
  readonly table: Table<Row>;
  readonly key: string;
  /** The encoded row. */
  readonly value: string;
  /** The content decoded from `value`; deeply frozen, except for the top level. */
  readonly content: Unindexed<Row>;
}

/**
 * Prepares a row for writing. The row is decoded from its own encoding, so that readers see only what a restart would
 * restore.
 * @throws STATE_KEY_INVALID
 */
export function prepareRow<Row extends RowIndexes>(table: Table<Row>, row: Unindexed<Row>): PreparedRow<Row> {
  return prepareChange(table, row, () => undefined);
}

/** As {@link prepareRow}. @param storedAt - returns the row that has a key now */
export function prepareChange<Row extends RowIndexes>(
  table: Table<Row>,
  row: Unindexed<Row>,
  storedAt: (key: string) => Row | undefined,
): PreparedRow<Row> {
  table.codec.check?.(row);
  const { createIndex: _created, modifyIndex: _modified, ...content } = row as Row;
  const key = table.key(content);
  checkKey(table, key);
  const { codec } = table;
  const value = codec.encode(content);
  const previous = codec.decodeChanges && storedAt(key);
  const decode = (): Unindexed<Row> => (previous && codec.decodeChanges?.(content, previous)) ?? codec.decode(value);
  return { table, key, value, content: readContent(table, key, decode) };
}

/** Decodes a stored row and freezes it. @throws STATE_ROW_INVALID */
export function readRow<Row extends RowIndexes>(
  table: Table<Row>,
  { key, value, ...indexes }: RowIndexes & { readonly key: string; readonly value: string },
): Row {
  return indexedRow(
    table,
    readContent(table, key, () => table.codec.decode(value)),
    indexes,
  );
}

/** Turns `content` into a row in place: adds the indexes and freezes it. Copying would take several times as long. */
export function indexedRow<Row extends RowIndexes>(
  { writeIndex, indexedPart }: Table<Row>,
  content: Unindexed<Row>,
  { createIndex, modifyIndex }: RowIndexes,
): Row {
  // TypeScript does not see that content and indexes together form a row.
  // A codec may return a frozen object.
  const own = Object.isExtensible(content) ? content : { ...content };
  const row = Object.assign(own, { createIndex, modifyIndex }) as Unindexed<Row> & RowIndexes as Row;
  const fields = row as Record<string, unknown>;
  if (writeIndex !== undefined && fields[writeIndex] === 0) fields[writeIndex] = modifyIndex;
  const part = indexedPart === undefined ? undefined : (fields[indexedPart] as { modifyIndex: number } | undefined);
  if (part?.modifyIndex === 0) fields[indexedPart as string] = Object.freeze({ ...part, modifyIndex });
  return Object.freeze(row);
}

function readContent<Row extends RowIndexes>(
  table: Table<Row>,
  key: string,
  decode: () => Unindexed<Row>,
): Unindexed<Row> {
  try {
    const content = decode();
    for (const field of Object.values(content)) deepFreeze(field);
    return content;
  } catch (error) {
    // A syntax error quotes the input, which may contain a secret.
    const isQuote = error instanceof SyntaxError;
    throw stateError(
      { code: 'STATE_ROW_INVALID', table: table.name, key },
      `row ${key} of ${table.name} cannot be read: ${isQuote ? 'it is not JSON' : errorMessage(error)}`,
      isQuote ? undefined : error,
    );
  }
}

function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  // Typed arrays cannot be frozen.
  if (ArrayBuffer.isView(value)) return value;
  if (Array.isArray(value)) for (const item of value) deepFreeze(item);
  // Faster than `Object.values`, and there are only own properties.
  else for (const key in value) deepFreeze(value[key]);
  return Object.freeze(value);
}

const TEXTS = { encode: ({ text }: { text: string }) => text, decode: (text: string) => ({ text }) };

/** A stored table that is not declared here. Its rows are kept and copied unchanged. */
export function undeclaredTable(name: string): Table {
  return { name, key: () => '', codec: TEXTS, indexes: {} };
}

export const isUndeclared = ({ codec }: Table): boolean => codec === TEXTS;
