import { describe, expect, test } from '@jest/globals';
import { compilePattern, patternOrProblem } from './text-pattern.js';

describe('compilePattern', () => {
  test.each<[string, string, boolean]>([
    ['', 'anything', true],
    ['web', 'my-web-1', true],
    ['^web$', 'my-web', false],
    ['^web$', 'web', true],
    ['^$', '', true],
    ['db|web', 'web', true],
    ['^(db|web|)$', '', true],
    ['^(?:dc)[12]$', 'dc2', true],
    ['^(?P<dc>dc)[^12]$', 'dc2', false],
    ['^a.c$', 'a\nc', false],
    ['(?s)^a.c$', 'a\nc', true],
    ['(?i)^WEB[A-C]$', 'webb', true],
    ['^v\\d+\\.\\d+$', 'v1.12', true],
    ['^v\\d+\\.\\d+$', 'v1x12', false],
    ['^\\S+\\s\\W$', 'ab !', true],
    ['\\bcat\\b', 'a cat!', true],
    ['\\bcat\\b', 'concat', false],
    ['\\Bcat', 'concat', true],
    ['^a{2,3}$', 'aaaa', false],
    ['^a{2,3}$', 'aaa', true],
    ['^a{2}$', 'aaa', false],
    ['^a{2,}$', 'aaaaa', true],
    ['^a{0}b$', 'b', true],
    ['^a{,2}$', 'a{,2}', true],
    ['^x{$', 'x{', true],
    ['^(a|b)*?c+$', 'ababcc', true],
    ['^[]a]+$', 'a]', true],
    ['^[a-]+$', 'a-a', true],
    ['^[\\d.-]+$', '10.0-1', true],
    ['^[^\\D5]$', '4', true],
    ['^[\\W]$', '-', true],
    ['^[[:upper:]_]+$', 'A_B', true],
    ['^\\x41\\x{1F600}\\.$', 'A😀.', true],
    ['^😀$', '😀', true],
    ['^*a', 'ba', true],
    ['^[a-zA-Z0-9_.:/-]{1,1000}$', 'registry.example:5000/a/b', true],
    ['^\\pL+$', 'é', true],
    ['^\\p{Greek}$', 'a', false],
    ['^\\Qa.b\\E$', 'a.b', true],
    ['^a(?i)b$', 'aB', true],
    ['^a(?i:b)c$', 'aBC', false],
    ['(?m)^b$', 'a\nb', true],
    ['^[^\\W]$', 'a', true],
    ['^[[:^digit:]]$', '1', false],
  ])('matches %j against %j like RE2: %s', (expression, text, expected) => {
    expect(compilePattern(expression)?.test(text)).toBe(expected);
  });

  test.each([
    ['a lookahead', '(?=a)'],
    ['a lookbehind', '(?<!a)b'],
    ['a backreference', '(a)\\1'],
    ['a possessive quantifier', 'a*+'],
    ['a repeated quantifier', 'a**'],
    ['a quantifier without an operand', '+a'],
    ['an unclosed group', '(a'],
    ['a stray bracket', 'a)'],
    ['an unclosed class', '[a'],
    ['an empty class', '[]'],
    ['a reversed range', '[z-a]'],
    ['a count above 1000', 'a{1001}'],
    ['nested counts with a large product', '(a{100}){100}'],
    ['nested counts of an empty group with a large product', '((){1000}){1000}'],
    ['many counts with a large sum', '(a{2}){500}'.repeat(10)],
    ['a large count after flags', `(${'a'.repeat(100)})(?i){1000}`],
    ['an unknown escape', '\\y'],
    ['an unknown Unicode class', '\\p{Klingon}'],
    ['a trailing backslash', 'a\\'],
    ['an unknown named class', '[[:any:]]'],
    ['more than 4096 characters', 'a'.repeat(4097)],
  ])('rejects %s', (_what, expression) => expect(compilePattern(expression)).toBeUndefined());
});

test('accepts a list of hundreds of names', () => {
  const names = Array.from({ length: 400 }, (_, n) => `node-${n}`);
  expect(compilePattern(`^(${names.join('|')})$`)?.test('node-399')).toBe(true);
});

describe('patternOrProblem', () => {
  test.each([
    ['(', 'missing closing ): `(`'],
    ['a)', 'unexpected ): `a)`'],
    ['*', 'missing argument to repetition operator: `*`'],
    ['a\\', 'trailing backslash at end of expression: ``'],
    ['a**', 'invalid nested repetition operator: `**`'],
    ['[z-a]', 'invalid character class range: `z-a`'],
    ['a{1001}', 'invalid repeat count: `{1001}`'],
    ['(?=a)', 'invalid or unsupported Perl syntax: `(?=`'],
    [
      `${'('.repeat(1001)}${')'.repeat(1001)}`,
      `expression nests too deeply: \`${'('.repeat(1001)}${')'.repeat(1001)}\``,
    ],
    ['a{1000}'.repeat(11), `expression too large: \`${'a{1000}'.repeat(11)}\``],
  ])('%s: %s', (expression, problem) => {
    expect(patternOrProblem(expression)).toBe(`error parsing regexp: ${problem}`);
  });

  test('returns the pattern if it is valid', () => {
    expect(patternOrProblem('a+')).toBe(compilePattern('a+'));
  });
});

describe('replaceAll', () => {
  test.each([
    // From the tests of Go.
    ['', 'abc', 'x', 'xaxbxcx'],
    ['b+', 'abbbacc', 'x', 'axacc'],
    ['b*', 'abc', 'x', 'xaxcx'],
    ['a*', 'baaac', 'x', 'xbxcx'],
    ['[a-c]*', 'banana', 'x', 'xnxnx'],
    ['☺', 'a☺b', '', 'ab'],
    ['', '😀', '-', '-😀-'],
    ['^', 'abc', '-', '-abc'],
    ['$', 'abc', '-', 'abc-'],
    ['a+', 'banana', '($0)', 'b(a)n(a)n(a)'],
    ['hello, (.+)', 'hello, world', 'goodbye, ${1}', 'goodbye, world'],
    ['hello, (?P<noun>.+)', 'hello, world', 'goodbye, ${noun}!', 'goodbye, world!'],
    ['hello, (?P<noun>.+)', 'hello, world', 'goodbye, $noun!', 'goodbye, world!'],
    ['hello, (.+)', 'hello, world', 'goodbye, $1a', 'goodbye, '],
    ['hello, (.+)', 'hello, world', 'goodbye, ${1}a', 'goodbye, worlda'],
    ['(?P<1a>b)', 'abc', '[$1a]', 'a[b]c'],
    ['(a)|(b)', 'ab', '<$1$2$3>', '<a><b>'],
    ['a', 'a', '$$1 $01 $ ${ ${} ${0 $-', '$1  $ ${ ${} ${0 $-'],
    ['a', 'a', '$constructor $__proto__', ' '],
    ['a', 'a', '\\0 $& \\$0', '\\0 $& \\a'],
    ['x', 'abc', '$0', 'abc'],
  ])('%s in "%s" by "%s" makes "%s"', (expression, text, template, replaced) => {
    expect(compilePattern(expression)?.replaceAll(text, template)).toBe(replaced);
  });
});

test.each([
  ['a*', 'baac', ['', 'aa', '']],
  ['', 'ab', ['', '', '']],
  ['[0-9]+', 'a12b3', ['12', '3']],
  ['x', '', []],
])('matches of %s in "%s"', (expression, text, found) => {
  const matches = compilePattern(expression)?.matches(text) ?? [];
  expect(Array.from(matches, ({ start, end }) => text.slice(start, end))).toEqual(found);
});
