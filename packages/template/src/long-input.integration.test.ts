// Quadratic code would need many minutes for these inputs.
import { expect, test } from '@jest/globals';
import { Template } from './template.js';

test('finds the first and the last of many variables', () => {
  const declarations = Array.from({ length: 100_000 }, (_, n) => `{{$v${n}:=${n}}}`).join('');
  const template = new Template(`${declarations}${'{{$v0}}{{$v99999}}'.repeat(50_000)}`);
  expect(template.render()).toBe('099999'.repeat(50_000));
});

test.each([
  ['1_', 'illegal number syntax'],
  ['99', 'integer overflow'],
])('refuses a number that repeats %s a million times', (unit, problem) => {
  expect(() => new Template(`{{${unit.repeat(1_000_000)}}}`)).toThrow(problem);
});
