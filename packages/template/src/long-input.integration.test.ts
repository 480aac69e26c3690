import { expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { Template } from './template.js';

test('finds the first and the last of many variables in linear time', () => {
  const text = inLinearTime(40_000, (length) => {
    const declarations = Array.from({ length }, (_, n) => `{{$v${n}:=${n}}}`).join('');
    return new Template(declarations + `{{$v0}}{{$v${length - 1}}}`.repeat(length / 2)).render();
  });
  expect(text).toBe('039999'.repeat(20_000));
});

test.each([
  ['1_', 'illegal number syntax'],
  ['99', 'integer overflow'],
])('refuses a number that repeats %s a million times in linear time', (unit, problem) => {
  inLinearTime(1_000_000, (size) => expect(() => new Template(`{{${unit.repeat(size)}}}`)).toThrow(problem));
});
