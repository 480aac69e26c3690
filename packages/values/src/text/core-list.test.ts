import { expect, test } from '@jest/globals';
import { coresText, parseCores } from './core-list.js';

test.each([
  ['', []],
  ['3', [3]],
  ['0-3,7\n', [0, 1, 2, 3, 7]],
  ['7, 1-2, 2', [1, 2, 7]],
])('%j names the cores %j', (text, cores) => {
  expect(parseCores(text)).toEqual(cores);
});

test.each(['x', '1-', '3-1', '1,,2', '-1', '0-8192', '1.5'])('%j is malformed', (text) => {
  expect(parseCores(text)).toBeUndefined();
});

test.each([
  [[], ''],
  [[0], '0'],
  [[0, 1, 2, 5, 7, 8], '0-2,5,7-8'],
])('cores %j are written as %j', (cores, text) => {
  expect(coresText(cores)).toBe(text);
  expect(parseCores(text)).toEqual(cores);
});
