import { expect, test } from '@jest/globals';
import { ListKeys } from './list-key.js';

test('a key depends on its parts, and not on the previous one', () => {
  const lists = [[], [undefined], ['1'], [1], [1, undefined], [1, true], ['a', 'b'], ['ab']];
  const expected = lists.map((parts) => new ListKeys().of(parts));
  expect(new Set(expected).size).toBe(lists.length);
  const keys = new ListKeys();
  for (const previous of lists) {
    for (const [n, parts] of lists.entries()) {
      keys.of(previous);
      expect(keys.of([...parts])).toBe(expected[n]);
    }
  }
});
