import { expect, test } from '@jest/globals';
import { UnexpectedResponse } from '@steppe/api';
import { absenceOf } from './absence.js';
import { describeAmounts, formatAmount } from './amounts.js';
import { apart, timeAxis, valueAxis } from './axis.js';
import { batchesOf } from './batches.js';
import { currentAmounts, dottedIndexes } from './history.js';

const MIB = 2 ** 20;

test('describes amounts, and never an unknown one as 0', () => {
  expect(describeAmounts('CPU', { Used: 1_210, Reserved: 4_100, Total: 21_000 }, 'total')).toBe(
    '1.2 GHz used, 4.1 GHz reserved, 21 GHz total',
  );
  expect(describeAmounts('Memory', { Used: null, Reserved: 300.4 * MIB, Total: null }, 'limit')).toBe(
    'usage unknown, 300 MiB reserved',
  );
  expect(formatAmount('CPU', 25_960_000)).toBe('26 THz');
});

test('scales the axis to the limit, with binary ticks for bytes', () => {
  const { top, ticks } = valueAxis('Memory', { Used: [3 * MIB], Reserved: [16 * MIB], Total: [32 * MIB] });
  expect(ticks.map((tick) => tick / MIB)).toEqual([0, 8, 16, 24, 32]);
  expect(top).toBeGreaterThan(32 * MIB);
});

test.each([
  ['the reservation without a limit', 5, 500, [0, 200, 400]],
  ['usage beyond the reservation', 2_000, 500, [0, 500, 1_000, 1_500, 2_000]],
  ['a fixed height without either', 1, 0, [0, 50, 100]],
])('scales the axis to %s', (_, used, reserved, ticks) => {
  expect(valueAxis('CPU', { Used: [null, used], Reserved: [null, reserved], Total: [null, null] }).ticks).toEqual(
    ticks,
  );
});

test('moves labels apart only if they overlap', () => {
  expect(apart(10, 50, 12)).toEqual([10, 50]);
  expect(apart(10, 10, 12)).toEqual([4, 16]);
  expect(apart(12, 10, 12)).toEqual([17, 5]);
});

test('does not take the value before a long gap for the current one', () => {
  const series = { Used: [1, null, null, null], Reserved: [2, 2, 3, null], Total: [4, 4, 4, 4] };
  expect(currentAmounts(series)).toEqual({ Used: null, Reserved: 3, Total: 4 });
});

test('puts dots on lone samples and on the last one', () => {
  expect(dottedIndexes([0, null, 1, 1, 1, null, 2, 2, 2, null])).toEqual([0, 8]);
  expect(dottedIndexes([null])).toEqual([]);
});

test('asks for each ID once, in requests of bounded size', () => {
  const ids = Array.from({ length: 150 }, (_, index) => `job-${index}`);
  expect(batchesOf([...ids, ...ids]).map(({ length }) => length)).toEqual([100, 50]);
  expect(batchesOf(['a', 'b', 'c'].map((id) => id.repeat(2_500))).map(({ length }) => length)).toEqual([2, 1]);
});

test.each([
  [403, '', /token does not allow/],
  [404, 'NODE_UNREACHABLE', /node is unreachable/],
  [500, 'NO_LEADER', /unavailable: the reason/],
])('explains the status %i %s', (status, code, text) => {
  const header = (name: string): string | null => (name === 'x-steppe-error' ? code : null);
  expect(absenceOf(new UnexpectedResponse({ status, header }, 'the reason'))).toMatch(text);
});

test.each([
  [[10_000], 300],
  [[9_900, 10_000], 300],
  [[6_400, 10_000], 3_600],
])('the time axis holds the history %j in %d seconds', (times, span) => {
  expect(timeAxis(times)).toEqual([10_000 - span, 10_000]);
});
