import { test } from '@jest/globals';
import fc from 'fast-check';
import { isTemplateError } from './syntax/template-error.js';
import { Template } from './template.js';

const PARTS =
  '{{ }} {{- -}} /* */ if else end range with define block template break continue . .a $x $ := = , | ( ) "t" `r` \'c\' 1 1.5 - true nil print len index eq and text é \\ " 0x'
    .split(' ')
    .concat(' ', '\n', ' }}', '{{ ');

test('every text is either rendered or refused with a place', () => {
  const source = fc.array(fc.constantFrom(...PARTS), { maxLength: 40 }).map((parts) => parts.join(''));
  fc.assert(
    fc.property(source, (text) => {
      try {
        new Template(text).render({ maxSteps: 10_000 });
      } catch (error) {
        if (!isTemplateError(error)) throw error;
      }
    }),
    { numRuns: 5_000 },
  );
});

test('text without delimiters stays as it is', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), (text) => text.includes('{{') || new Template(text).render() === text),
    { numRuns: 500 },
  );
});
