import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { compilePattern } from './text-pattern.js';

/** Syntax with the same meaning in RE2 and JavaScript, so that the results can be compared. */
const atom = fc.constantFrom(
  'a',
  'b',
  '.',
  '[ab]',
  '[^a]',
  '\\d',
  '\\w',
  '\\.',
  '(?:a|b)',
  '(ab|b)',
  '(a*)',
  '\\b',
  '^',
  '$',
);
const quantifier = fc.constantFrom('', '', '', '*', '+', '?', '{2}', '{1,3}', '{0}', '*?', '+?');
const piece = fc.tuple(atom, quantifier).map(([a, q]) => (/^(?:\\b|\^|\$)$/.test(a) ? a : a + q));
const expression = fc
  .array(
    fc.array(piece, { maxLength: 5 }).map((pieces) => pieces.join('')),
    { minLength: 1, maxLength: 3 },
  )
  .map((options) => options.join('|'));
const text = fc.string({ unit: fc.constantFrom('a', 'b', 'c', '1', '.', ' ', '_'), maxLength: 10 });

test('matches like JavaScript where both have the same syntax', () => {
  fc.assert(
    fc.property(expression, text, (source, value) => {
      expect(compilePattern(source)?.test(value)).toBe(new RegExp(source).test(value));
    }),
    { numRuns: 2000 },
  );
});

test('never throws for any expression', () => {
  const hostile = fc.string({
    unit: fc.constantFrom(...Array.from('()[]{}|*+?^$\\.-:<>P=!0123ax\u{1F600}')),
    maxLength: 60,
  });
  fc.assert(
    fc.property(hostile, text, (source, value) => {
      expect([true, false, undefined]).toContain(compilePattern(source)?.test(value));
    }),
    { numRuns: 5000 },
  );
});

test('replaces like JavaScript, except for empty matches directly after another match', () => {
  fc.assert(
    fc.property(expression, text, (source, value) => {
      let end = -1;
      const replaced = value.replace(new RegExp(source, 'g'), (match, ...rest) => {
        const at = rest.find((item) => typeof item === 'number') as number;
        const skipped = match === '' && at === end;
        end = at + match.length;
        return skipped ? '' : `<${match}>`;
      });
      expect(compilePattern(source)?.replaceAll(value, '<$0>')).toBe(replaced);
    }),
    { numRuns: 2000 },
  );
});
