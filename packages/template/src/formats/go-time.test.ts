import { expect, test } from '@jest/globals';
import type { GoValue } from '../values/go-value.js';
import { timeObject } from './go-time.js';

const at = Date.UTC(2024, 2, 9, 17, 8, 7, 250);
const call = (name: string, ...args: GoValue[]) => timeObject(at).methods[name]?.call(args);

test('a time has its parts', () => {
  const parts = ['Year', 'Day', 'YearDay', 'Hour', 'Minute', 'Second'];
  expect(parts.map((name) => call(name))).toEqual([2024n, 9n, 69n, 17n, 8n, 7n]);
});

test.each([
  ['Before', 1],
  ['Equal', 0],
  ['After', -1],
])('%s compares milliseconds', (name, offset) => {
  expect([-1, 0, 1].filter((each) => call(name, timeObject(at + each)))).toEqual([offset]);
  expect(() => call(name, 'today')).toThrow('not a time.Time');
});
