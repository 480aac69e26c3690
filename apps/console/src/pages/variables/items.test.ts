import { expect, test } from '@jest/globals';
import { itemsOf, jsonOf, newRow, rowsOf } from './items.js';

const ITEMS = { user: 'ann', 'a key': 'two\nlines', constructor: '', __proto__x: '' };

test('items stay the same in fields and as JSON', () => {
  expect(itemsOf({ rows: rowsOf(ITEMS) })).toEqual(ITEMS);
  expect(itemsOf({ json: jsonOf(ITEMS) })).toEqual(ITEMS);
  expect(itemsOf({ json: ' ' })).toEqual({});
  expect(itemsOf({ rows: [newRow(), newRow('a', '')] })).toEqual({ a: '' });
});

test.each([
  [{ rows: [newRow('', 'secret')] }, 'An item has no key.'],
  [{ rows: [newRow('a', '1'), newRow('a', '2')] }, 'Two items have the key "a".'],
  [{ json: '{"a": 1}' }, 'The value of "a" must be a quoted string.'],
  [{ json: '["a"]' }, 'Items must be an object'],
  [{ json: 'null' }, 'Items must be an object'],
  [{ json: 'a=1' }, 'Invalid JSON'],
])('refuses %j', (written, problem) => expect(() => itemsOf(written)).toThrow(problem));
