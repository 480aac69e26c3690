import type { ApiRequest } from '@steppe/http';
import { namespaceOf } from '@steppe/http';
import type { StateReads } from '@steppe/region';
import type { StateSnapshot, Table } from '@steppe/state';
import { NAMESPACES, NODE_POOLS, SCALING_POLICIES, writtenIndex } from '@steppe/state';
import type { StateRead } from './cluster-view.js';
import { blockingReadOptions } from './read-options.js';

/** The index of these tables is never 0: the first two have built-in rows, and Nomad does so for the third. */
const NEVER_EMPTY: ReadonlySet<Table> = new Set<Table>([NAMESPACES, NODE_POOLS, SCALING_POLICIES]);

const indexOf = (snapshot: StateSnapshot, table: Table): number =>
  NEVER_EMPTY.has(table) ? snapshot.tableIndex(table) : writtenIndex(snapshot, table);

/**
 * A blocking query on tables: waits until one of them is newer than the request's index. Returns synchronously if there
 * is nothing to wait for.
 */
export function readTables(
  reads: StateReads,
  request: ApiRequest,
  tables: readonly Table[],
): StateRead<StateSnapshot> | Promise<StateRead<StateSnapshot>> {
  const targets = tables.map((table) => ({ table }));
  return reads.readSoon(targets, blockingReadOptions(request), (snapshot) => ({
    index: newestIndex(snapshot, tables),
    value: snapshot,
  }));
}

/** The latest index of these tables, as the API reports it. */
export const newestIndex = (snapshot: StateSnapshot, tables: readonly Table[]): number =>
  Math.max(...tables.map((table) => indexOf(snapshot, table)));

/**
 * A blocking query on one row, or on its table if the row does not exist.
 * @param around - `also`: another table whose changes end the wait
 */
export function readAround(
  reads: StateReads,
  request: ApiRequest,
  { table, key, also }: { readonly table: Table; readonly key: string; readonly also?: Table },
): Promise<StateRead<StateSnapshot>> {
  const row = { table, key };
  const targets = also === undefined ? row : [row, { table: also }];
  return reads.read(targets, blockingReadOptions(request), (snapshot) => {
    const index = snapshot.get(table, key)?.modifyIndex ?? indexOf(snapshot, table);
    return { index: also === undefined ? index : Math.max(index, indexOf(snapshot, also)), value: snapshot };
  });
}

/**
 * Returns whether the rows of a namespace are visible: those of the requested namespace, or with `*` of all namespaces
 * in which the caller may perform the operation.
 */
export async function visibleNamespaces(
  request: ApiRequest,
  operation: string,
): Promise<(namespace: string) => boolean> {
  const named = namespaceOf(request.query);
  if (named !== '*') return (namespace) => namespace === named;
  const acl = await request.permissions();
  return (namespace) => acl.allowNamespaceOperation(namespace, operation);
}

/** Query metadata for replies that contain it in their body. */
export const queryMeta = ({ index, lastContactMs, knownLeader }: StateRead<unknown>) => ({
  Index: index,
  KnownLeader: knownLeader,
  LastContact: Math.trunc(lastContactMs) * 1_000_000,
  NextToken: '',
});
