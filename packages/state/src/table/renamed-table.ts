import { reservedName } from '@steppe/values/internal';
import { defineTable, type RowIndexes, type Table, type TableDefinition } from './table.js';

/** A built-in table that was released under a name that an extension could have before it. */
export interface RenamedTable<Row extends RowIndexes = RowIndexes> extends Table<Row> {
  /** The name under which its rows are still stored, where they may be beside those of an extension. */
  readonly formerName: string;
  /** The fields of its rows, which tell them from those of an extension. */
  readonly fields: readonly string[];
}

/** Declares a table under its reserved name, which leaves `definition.name` to extensions. */
export function defineRenamedTable<Row extends RowIndexes>(
  definition: TableDefinition<Row>,
  { entries }: { readonly entries: object },
): Table<Row> {
  const table = defineTable({ ...definition, name: reservedName(definition.name), isBuiltIn: true });
  const renamed: RenamedTable<Row> = { ...table, formerName: definition.name, fields: Object.keys(entries) };
  return Object.freeze(renamed);
}

export const isRenamed = (table: Table): table is RenamedTable => table.isBuiltIn === true && 'formerName' in table;
