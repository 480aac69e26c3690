import { expect, test } from '@jest/globals';
import { inBoundedTime, inLinearTime } from './cost-bounds.js';

const numbers = (length: number): number[] => Array.from({ length }, (_, n) => n);
const wait = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test('linear work passes, and returns its result for the largest size', () => {
  expect(inLinearTime(100_000, (size) => new Set(numbers(size)).size)).toBe(100_000);
});

test('quadratic work fails', () => {
  const distinct = (size: number) => numbers(size).filter((n, at, all) => all.findIndex((m) => m === n) === at);
  expect(() => inLinearTime(100_000, distinct)).toThrow('The time is not linear');
});

test('endless work is interrupted, even inside a regular expression', () => {
  expect(() => inBoundedTime(() => /^(a+)+$/.test(`${'a'.repeat(100)}!`), 10)).toThrow('The time is not bounded');
});

test('waiting, as for a core, does not count, even if it interrupts the work', () => {
  let attempts = 0;
  const work = () => ((attempts += 1) === 1 ? wait(60_000) : wait(200));
  expect(inBoundedTime(work, 100)).toBe('timed-out');
  expect(attempts).toBe(2);
});

test('one slow attempt is forgiven', () => {
  let attempts = 0;
  const work = (): number => {
    attempts += 1;
    if (attempts === 1) for (;;);
    return attempts;
  };
  expect(inBoundedTime(work, 10)).toBe(2);
});

test('an error of the work is passed on', () => {
  expect(() => inLinearTime(1_000, () => JSON.parse('{'))).toThrow('JSON');
});
