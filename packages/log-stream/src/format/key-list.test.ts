import { expect, test } from '@jest/globals';
import { listOf as listOfKeys, type KeyList } from './key-list.js';

const listOf = (...keys: readonly string[]): KeyList => listOfKeys(keys);

test('members are sorted, and a repeated key has its last position', () => {
  expect(listOf('b', 'a', 'b').members).toMatchObject([
    { prefixes: { plain: ',"a":' }, position: 1 },
    { prefixes: { plain: ',"b":' }, position: 2 },
  ]);
  expect(listOf('b').members).toMatchObject([{ prefixes: { plain: ',"b":' }, position: 0 }]);
});

test('a list is reused, until keys that never repeat have filled the cache', () => {
  const first = listOf('peer', 'error');
  expect(listOf('peer', 'error')).toBe(first);
  for (let n = 0; n < 20_000; n += 1) listOf('peer', `user-${n}`);
  expect(listOf('peer', 'error')).not.toBe(first);
  expect(listOf('peer', 'error').keys).toEqual(['peer', 'error']);
});
