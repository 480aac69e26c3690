import { FIRST_INDEX } from '../change/commit.js';
import { stateError } from '../errors.js';
import { runSync, type Steps } from '../steps.js';
import type { StateReader } from '../store/state-snapshot.js';
import { orderedNumber, type RowIndexes, type Table } from '../table/table.js';
import { prepareFilter, type Filter } from './filter.js';

/** Parameters of a list request, named as in the API. */
export interface ListQuery {
  /** Prefix of the rows' keys. A list by prefix is always in key order. */
  readonly prefix?: string;
  /** Maximum number of rows, at least 1; absent or 0 for all. */
  readonly perPage?: number;
  /** `nextToken` of the previous page. */
  readonly nextToken?: string;
  readonly reverse?: boolean;
  /** See `compileFilter`. */
  readonly filter?: string;
}

/** An order other than by key. */
export interface ListOrder<Row extends RowIndexes> {
  /** Name of a secondary index that is not unique. */
  readonly index: string;
  /** Token of a page that starts with this row. */
  token(row: Row, key: string): string;
  /** Position in the index of a token's row, even if the row is gone; `undefined` for an invalid token. */
  position(token: string): string | undefined;
}

export interface ListOptions<Row extends RowIndexes> {
  /** Default: key order. */
  readonly order?: ListOrder<Row>;
  /** Selects the rows that the caller may see, or has requested by the endpoint's own parameters. */
  readonly where?: (row: Row) => boolean;
  /**
   * The row as the API shows it, which is what the filter is applied to.
   * @param fields - names of the fields that the filter refers to; others may be omitted
   */
  readonly view: (row: Row, fields: ReadonlySet<string>) => object;
}

export interface ListPage<Row> {
  /** Index of the table. */
  readonly index: number;
  readonly rows: readonly Row[];
  /** Token of the next page; absent on the last page. */
  readonly nextToken?: string;
}

/**
 * Orders rows by creation, and rows that were created together by key.
 * @param index - a secondary index whose value is `orderedNumber(createIndex)`
 */
export const creationOrder = <Row extends RowIndexes>(index: string): ListOrder<Row> => orderBy('createIndex', index);

/**
 * Orders rows by their last change, and rows that were changed together by key.
 * @param index - a secondary index whose value is `orderedNumber(modifyIndex)`
 */
export const modificationOrder = <Row extends RowIndexes>(index: string): ListOrder<Row> =>
  orderBy('modifyIndex', index);

function orderBy<Row extends RowIndexes>(field: keyof RowIndexes, index: string): ListOrder<Row> {
  return {
    index,
    token: (row, key) => `${row[field]}.${key}`,
    position: (token) => {
      const [, number, key] = /^(\d{1,15})\.(.+)$/s.exec(token) ?? [];
      return number === undefined ? undefined : `${orderedNumber(Number(number))}\0${key}`;
    },
  };
}

/** Index of the newest commit that changed a table; 0 if there was none, as clients of Nomad expect. */
export function writtenIndex(reader: StateReader, table: Table): number {
  const index = reader.tableIndex(table);
  return index === FIRST_INDEX ? 0 : index;
}

/**
 * Reads one page of a list, with prefix, filter, order and paging. If rows are added or removed between two pages, no
 * other row is skipped or repeated.
 * @throws FILTER_INVALID, FILTER_NOT_APPLICABLE, PAGE_TOKEN_INVALID
 */
export function readList<Row extends RowIndexes>(
  reader: StateReader,
  table: Table<Row>,
  query: ListQuery,
  options: ListOptions<Row>,
): ListPage<Row> {
  return runSync(listSteps(reader, table, query, options));
}

/** {@link readList} in steps. */
export function* listSteps<Row extends RowIndexes>(
  reader: StateReader,
  table: Table<Row>,
  query: ListQuery,
  options: ListOptions<Row>,
): Steps<ListPage<Row>> {
  const order = query.prefix === undefined || query.prefix === '' ? options.order : undefined;
  const tokenOf = (row: Row): string => {
    const key = table.key(row);
    return order === undefined ? key : order.token(row, key);
  };
  return {
    index: reader.tableIndex(table),
    ...(yield* selectPage(rowsFrom(reader, table, query, order), query, options, tokenOf)),
  };
}

/**
 * Returns one page of rows that are already selected and ordered. If the first row of the page is gone, the page begins
 * at the next key, or at the start if the rows are not in key order.
 * @throws FILTER_INVALID, FILTER_NOT_APPLICABLE
 */
export function pageOf<Row extends RowIndexes>(
  table: Table<Row>,
  rows: readonly Row[],
  query: Pick<ListQuery, 'perPage' | 'nextToken' | 'reverse' | 'filter'>,
  options: Pick<ListOptions<Row>, 'view'>,
): Pick<ListPage<Row>, 'rows' | 'nextToken'> {
  return runSync(pageSteps(table, rows, query, options));
}

/** {@link pageOf} in steps. */
export function pageSteps<Row extends RowIndexes>(
  table: Table<Row>,
  rows: readonly Row[],
  query: Pick<ListQuery, 'perPage' | 'nextToken' | 'reverse' | 'filter'>,
  options: Pick<ListOptions<Row>, 'view'>,
): Steps<Pick<ListPage<Row>, 'rows' | 'nextToken'>> {
  const ordered = query.reverse === true ? rows.toReversed() : rows;
  const keyOf = (row: Row): string => table.key(row);
  const start = query.nextToken ? pageStart(ordered.map(keyOf), query.nextToken, query.reverse === true) : 0;
  return selectPage(ordered.slice(start), query, options, keyOf);
}

function pageStart(keys: readonly string[], token: string, isReversed: boolean): number {
  const found = keys.indexOf(token);
  if (found >= 0) return found;
  const isBefore = (a: string, b: string): boolean => (isReversed ? a > b : a < b);
  const isOrdered = keys.every((key, at) => !isBefore(key, keys[at - 1] ?? key));
  return isOrdered ? keys.filter((key) => isBefore(key, token)).length : 0;
}

/** Number of rows per step if there is no filter, which can take long for a single row. */
const STEP_ROWS = 32;

function* selectPage<Row extends RowIndexes>(
  from: Iterable<Row>,
  { perPage = 0, filter }: ListQuery,
  { where, view }: ListOptions<Row>,
  tokenOf: (row: Row) => string,
): Steps<Pick<ListPage<Row>, 'rows' | 'nextToken'>> {
  const compile = filter === undefined || filter === '' ? undefined : prepareFilter(filter);
  let compiled: Filter | undefined;
  const rows: Row[] = [];
  let count = 0;
  for (const row of from) {
    count += 1;
    if (compile !== undefined || count % STEP_ROWS === 0) yield;
    if (where?.(row) === false) continue;
    // Compiling is costly, so a caller that can see no row must not cause it.
    compiled ??= compile?.();
    if (compiled?.matches(view(row, compiled.fields)) === false) continue;
    if (perPage > 0 && rows.length === perPage) return { rows, nextToken: tokenOf(row) };
    rows.push(row);
  }
  return { rows };
}

function rowsFrom<Row extends RowIndexes>(
  reader: StateReader,
  table: Table<Row>,
  { prefix = '', nextToken = '', reverse = false }: ListQuery,
  order: ListOrder<Row> | undefined,
): Iterable<Row> {
  if (order === undefined) {
    return reader.range(table, { prefix, reverse, ...(nextToken === '' ? {} : { from: nextToken }) });
  }
  if (nextToken === '') return reader.ordered(table, order.index, { reverse });
  const from = order.position(nextToken);
  if (from === undefined) throw stateError({ code: 'PAGE_TOKEN_INVALID' }, 'invalid page token for this list');
  return reader.ordered(table, order.index, { reverse, from });
}
