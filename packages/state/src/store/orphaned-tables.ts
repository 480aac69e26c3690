import { isUndeclared } from '../table/table.js';
import { DISCARDED_ROWS } from './discarded-rows.js';
import type { StateSnapshot } from './state-snapshot.js';

/** The names of the tables that have rows, but no declaration in this store. */
export const orphanedTables = (snapshot: StateSnapshot): readonly string[] =>
  [...snapshot.tables()]
    .filter(({ table, size }) => size > 0 && isUndeclared(table) && table.name !== DISCARDED_ROWS.name)
    .map(({ table }) => table.name);
