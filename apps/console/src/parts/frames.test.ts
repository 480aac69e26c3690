import { expect, test } from '@jest/globals';
import { framesOf, selfAmounts } from './frames.js';

test('adds up the samples of a function in each place that called it', () => {
  const profile = framesOf('main;serve;read file 3\nmain;serve 2\nmain;wait 5\n\nno number\n');
  const main = profile.called.get('main');
  const serve = main?.called.get('serve');
  expect([profile, main, serve].map((frame) => frame?.count)).toEqual([10, 10, 5]);
  expect(serve?.called.get('read file')?.count).toBe(3);
  expect([...(main?.called.keys() ?? [])]).toEqual(['serve', 'wait']);
});

test("a function's own amount leaves out its callees, and adds up over its callers", () => {
  expect(selfAmounts(framesOf('main;serve;read 3\nmain;serve 2\nmain;wait;read 4\n(buffers) 5\n'))).toEqual([
    ['read', 7],
    ['(buffers)', 5],
    ['serve', 2],
  ]);
});
