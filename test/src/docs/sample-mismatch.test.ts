import { expect, test } from '@jest/globals';
import { sampleMismatch } from './sample-mismatch.js';

test.each([
  ['{"a":1}', '{"a":2}', undefined],
  ['{"a":1, …}', '{"a":2,"b":3}', undefined],
  ['{"a":1}', '{"a":2,"b":3}', '$.b is not shown'],
  ['{"a":1, …}', '{"b":3}', '$.a is undefined'],
  ['{"a":[{"b":1}]}', '{"a":[{"b":"1"}]}', '$.a[].b is "1"'],
  ['["a"]', '[]', '$[] is empty'],
  ['2031-05-06T07:08:09Z started', '2032-01-01T00:00:00+0100 stopped', undefined],
  ['', 'failed', 'the text is "failed"'],
])('%s compared with %s: %s', (shown, real, problem) => {
  expect(sampleMismatch(shown, real)).toBe(problem);
});
