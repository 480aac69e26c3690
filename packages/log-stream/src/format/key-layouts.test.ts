import { expect, test } from '@jest/globals';
import { KeyLayouts } from './key-layouts.js';

test('keys are sorted, and a repeated one has its last position', () => {
  const layouts = new KeyLayouts();
  expect(layouts.get(['b', 'a', 'b'])).toEqual([
    { prefix: '{"a":', position: 1 },
    { prefix: ',"b":', position: 2 },
  ]);
  expect(layouts.get(['b'])).toEqual([{ prefix: '{"b":', position: 0 }]);
});

test('a layout is reused, until keys that never repeat have filled the cache', () => {
  const layouts = new KeyLayouts();
  const first = layouts.get(['peer', 'error']);
  expect(layouts.get(['peer', 'error'])).toBe(first);
  for (let n = 0; n < 5_000; n += 1) layouts.get(['peer', `user-${n}`]);
  expect(layouts.get(['peer', 'error'])).not.toBe(first);
  expect(layouts.get(['peer', 'error'])).toEqual(first);
});
