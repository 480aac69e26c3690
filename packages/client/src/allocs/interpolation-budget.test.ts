import { expect, test } from '@jest/globals';
import { interpolate, InterpolationBudget, interpolateText } from './interpolate.js';

const EXCEEDED = 'references such as ${a} insert more than 4194304 characters';

test('values that double each other exhaust their common budget', () => {
  const budget = new InterpolationBudget();
  const double = (value: string): string => interpolateText('${a}${a}', () => value, budget);
  expect(() => Array.from({ length: 40 }).reduce(double, 'x')).toThrow(EXCEEDED);
});

test('all strings of a value share one budget', () => {
  const large = 'x'.repeat(1_024 * 1_024);
  expect(interpolate({ args: Array(4).fill('${a}') }, () => large)).toEqual({ args: Array(4).fill(large) });
  expect(() => interpolate({ args: Array(5).fill('${a}') }, () => large)).toThrow(EXCEEDED);
});
