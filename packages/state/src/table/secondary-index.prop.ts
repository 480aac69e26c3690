import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { OrderedMap } from './ordered-map.js';
import { defineTable } from './table.js';
import { TableData } from './table-data.js';

const ROWS = defineTable<{ id: string; tags: readonly string[]; createIndex: number; modifyIndex: number }>({
  name: 'rows',
  key: ({ id }) => id,
  indexes: { tag: { values: ({ tags }) => (tags.length === 1 ? tags[0] : tags) } },
});

const word = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 2 });
const key = word.map((text) => `${text}k`);
const position = fc.oneof(
  word,
  fc.tuple(word, fc.oneof(word, key)).map((parts) => parts.join('\0')),
);
const commit = fc.uniqueArray(fc.tuple(key, fc.option(fc.array(word, { maxLength: 3 }), { nil: undefined })), {
  selector: ([id]) => id,
});
const range = fc.record({ prefix: position, from: position, reverse: fc.boolean() }, { requiredKeys: [] });

test('every version of an index reads like a sorted map of positions', () => {
  fc.assert(
    fc.property(fc.array(commit), range, word, (commits, wanted, value) => {
      const versions = [TableData.empty(ROWS, 1)];
      for (const changes of commits) {
        const modifyIndex = versions.length + 1;
        const rows = changes.map(([id, tags]) => ({ key: id, row: tags && { id, tags, createIndex: 1, modifyIndex } }));
        versions.push((versions.at(-1) as (typeof versions)[number]).apply(rows, modifyIndex));
      }
      for (const data of versions) {
        const flat = OrderedMap.empty().change((set) => {
          for (const row of data.all()) for (const tag of row.tags) set(`${tag}\0${row.id}`, row);
        });
        expect([...data.ordered('tag', wanted)]).toEqual(Array.from(flat.entries(wanted), ([, row]) => row));
        expect([...data.find('tag', value)]).toEqual(data.all().filter(({ tags }) => tags.includes(value)));
      }
    }),
  );
});
