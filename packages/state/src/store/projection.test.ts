import { expect, test } from '@jest/globals';
import { defineTable, type RowIndexes } from '../table/table.js';
import { GroupDraft } from './group-draft.js';
import { Projection } from './projection.js';

/** Writes one row to a table with this index, and prepares its commit. */
function prepare(values: () => string) {
  const table = defineTable<RowIndexes>({ name: 'notes', key: () => 'a', indexes: { own: { values } } });
  const projection = new Projection([table], { didCommit: () => undefined, didReset: () => undefined });
  const group = new GroupDraft(2, projection.tables, { mutations: 1, bytes: 100 });
  const draft = group.next();
  draft.put(table, {});
  group.take(draft);
  projection.expect(group);
  projection.prepareCommit();
  return { table, projection, group };
}

test('a prepared commit is indexed once, and invisible until it is committed', () => {
  let calls = 0;
  const { table, projection, group } = prepare(() => `${(calls += 1)}`);
  expect([calls, projection.snapshot.count(table)]).toEqual([1, 0]);
  projection.commit(group);
  expect([calls, projection.snapshot.count(table)]).toEqual([1, 1]);
});

test('a prepared row that cannot be indexed is quarantined', () => {
  const { table, projection, group } = prepare(() => {
    throw new Error('no value');
  });
  projection.commit(group);
  expect([...projection.snapshot.unreadable(table).keys()]).toEqual(['a']);
});
