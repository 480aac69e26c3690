import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { formatDiagnostic } from '../diagnostics/diagnostic.js';
import { SourceText } from '../source/source-text.js';
import { toPlain } from '../values/plain.js';
import { parseBody } from './body-parser.js';
import type { Body, Expression } from './nodes.js';

/** Contents of a body, without positions. */
type Shape = readonly (
  | readonly [name: string, value: unknown]
  | readonly [type: string, labels: readonly string[], body: Shape]
)[];

const name = fc.stringMatching(/^[a-zäñ_][a-z0-9_-]{0,8}$/u).map((text) => text.normalize('NFC'));
const label = fc.string({ maxLength: 8 }).map((text) => text.normalize('NFC'));
const blank = fc.constantFrom('', ' ', '  ', '\t', ' /* x */ ');
const lineEnd = fc.constantFrom('\n', '\r\n', ' # rest\n', ' // rest\n', '\n\n  \n');

const quoted = (text: string): string => {
  const escaped = text.replaceAll(/[\p{C}"\\]/gu, (character) => {
    const code = character.codePointAt(0) ?? 0;
    return `\\U${code.toString(16).padStart(8, '0')}`;
  });
  return `"${escaped.replaceAll(/([$%])(?=\{)/g, '$1$1')}"`;
};

/** A text with its expected value. */
type Printed = readonly [text: string, value: unknown];

const { value } = fc.letrec<{ value: Printed }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.string({ unit: 'grapheme' }).map((text): Printed => [quoted(text), text.normalize('NFC')] as const),
    fc.integer({ min: 0 }).map((number): Printed => [`${number}`, number] as const),
    fc.constantFrom<readonly [string, unknown]>(['true', true], ['false', false], ['null', null]),
    fc
      .tuple(fc.array(tie('value'), { maxLength: 4 }), fc.constantFrom(', ', ',\n', ' , '))
      .map(
        ([items, comma]): Printed => [
          `[${items.map(([text]) => text).join(comma)}${items.length > 0 && comma === ',\n' ? comma : ''}]`,
          items.map(([, item]) => item),
        ],
      ),
    fc
      .tuple(
        fc.dictionary(name, tie('value'), { maxKeys: 4 }),
        fc.constantFrom(' = ', ' : ', '='),
        fc.constantFrom('\n', ', '),
      )
      .map(
        ([entries, equals, separator]): Printed => [
          `{${Object.entries(entries)
            .map(([key, [text]]) => `${quoted(key)}${equals}${text}`)
            .join(separator)}}`,
          Object.fromEntries(Object.entries(entries).map(([key, [, item]]) => [key, item])),
        ],
      ),
  ),
}));

const { body } = fc.letrec<{ body: readonly [text: string, shape: Shape] }>((tie) => {
  const attribute = fc
    .tuple(name, blank, value, lineEnd)
    .map(([key, space, [text, item], end]) => [`${key}${space}=${space}${text}${end}`, [key, item]] as const);
  const block = fc
    .tuple(name, fc.array(label, { maxLength: 2 }), blank, tie('body'), lineEnd)
    .map(([type, labels, space, [text, shape], end]) => {
      const head = [type, ...labels.map(quoted)].join(' ');
      return [`${head}${space}{\n${text}}${end}`, [type, labels, shape]] as const;
    });
  const unique = (item: readonly [string, readonly [string, ...unknown[]]]): string => item[1][0];
  return {
    body: fc
      .tuple(
        fc.uniqueArray(attribute, { maxLength: 4, selector: unique }),
        fc.oneof({ depthSize: 'small' }, fc.constant([]), fc.array(block, { maxLength: 3 })),
      )
      .map(([attributes, blocks]) => {
        const items = [...attributes, ...blocks];
        return [items.map(([text]) => text).join(''), items.map(([, shape]) => shape)] as const;
      }),
  };
});

/** Value of an expression that consists only of literals. */
function plain(expression: Expression): unknown {
  if (expression.kind === 'literal') return toPlain(expression.value);
  if (expression.kind === 'tuple') return expression.items.map(plain);
  if (expression.kind !== 'object') throw new Error(`unexpected ${expression.kind}`);
  return Object.fromEntries(expression.items.map(({ key, value: item }) => [plain(key), plain(item)]));
}

const shapeOf = ({ attributes, blocks }: Body): Shape => [
  ...attributes.map((attribute) => [attribute.name, plain(attribute.value)] as const),
  ...blocks.map(({ type, labels, body: inner }) => [type, labels.map(({ text }) => text), shapeOf(inner)] as const),
];

test('parses printed text to the original value', () => {
  fc.assert(
    fc.property(body, ([text, shape]) => {
      const parsed = parseBody(new SourceText('test', text));
      expect(parsed.diagnostics.map(formatDiagnostic)).toEqual([]);
      expect(shapeOf(parsed.body)).toEqual(shape);
    }),
    { numRuns: 1_000 },
  );
});

test('parses any text, or returns an error with a position within it', () => {
  const piece = fc.oneof(
    fc.constantFrom(
      '{',
      '}',
      '[',
      ']',
      '(',
      ')',
      '=',
      '"',
      '\\',
      '${',
      '%{',
      '~}',
      '<<E\n',
      '<<-E\n',
      'E\n',
      '#',
      '/*',
      '*/',
    ),
    fc.constantFrom(
      'for ',
      'in ',
      'if ',
      'a',
      '1',
      '.',
      ':',
      '?',
      ',',
      '\n',
      ' ',
      '...',
      '=>',
      'a {\n',
      'endif',
      '&&',
      '!',
      '-',
    ),
    fc.string({ unit: 'binary', maxLength: 3 }),
  );
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 40 }), (pieces) => {
      const source = new SourceText('test', pieces.join(''));
      for (const { range } of parseBody(source).diagnostics) {
        expect(range?.start).toBeLessThanOrEqual(range?.end ?? -1);
        expect(range?.end).toBeLessThanOrEqual(source.text.length);
      }
    }),
    { numRuns: 1_000 },
  );
});
