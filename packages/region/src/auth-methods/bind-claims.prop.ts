import { expect, test } from '@jest/globals';
import { decodeAuthMethod, decodeBindingRule } from '@steppe/domain/internal';
import { compileFilter } from '@steppe/state';
import { isSteppeError } from '@steppe/values';
import fc from 'fast-check';
import { bindClaims, tokenName } from './bind-claims.js';
import { mapClaims, type Claims } from './mapped-claims.js';
import { selectorMistakes } from './selector.js';

const RUNS = { numRuns: 300 };
const METHOD = decodeAuthMethod({
  TokenNameFormat: '${value.a}${value.b}',
  Config: { ClaimMappings: { a: 'a', b: 'b' }, ListClaimMappings: { g: 'g' } },
});

const bound = (rule: object, claims: Claims): string | undefined =>
  bindClaims(METHOD, [decodeBindingRule({ BindType: 'policy', BindName: 'p', ...rule })], claims).decisions[0]?.name;
const matches = (Selector: string, claims: Claims): boolean => bound({ Selector }, claims) !== undefined;

const word = fc.constantFrom('x', 'y', 'xy', '');
const claims = fc.record(
  { a: word, b: word, g: fc.array(word, { maxLength: 3 }) },
  { requiredKeys: [], noNullPrototype: true },
);

const testsOf = (text: string, list: string) =>
  word.chain((value) =>
    fc.constantFrom(
      ...['==', '!=', 'contains', 'matches', 'not matches'].map((operator) => `${text} ${operator} "${value}"`),
      ...['is empty', 'is not empty'].flatMap((operator) => [`${text} ${operator}`, `${list} ${operator}`]),
      ...['in', 'not in'].map((operator) => `"${value}" ${operator} ${list}`),
      ...['any', 'all'].map((quantifier) => `${quantifier} ${list} as item { item == "${value}" }`),
    ),
  );
const validTest = fc.oneof(testsOf('value.a', 'list.g'), testsOf('value.b', 'list.g'));
const mistakenTest = fc.oneof(
  testsOf('value.typo', 'list.typo'),
  testsOf('a', 'g'),
  fc.constantFrom('list.g != "x"', 'all list.g as item { itme == "x" }', 'value.constructor is empty'),
);

const selectorOf = (leaf: fc.Arbitrary<string>) =>
  fc.letrec<{ selector: string }>((tie) => ({
    selector: fc.oneof(
      { maxDepth: 3 },
      leaf,
      tie('selector').map((inner) => `not (${inner})`),
      fc
        .tuple(tie('selector'), fc.constantFrom('and', 'or'), tie('selector'))
        .map(([a, op, b]) => `(${a}) ${op} (${b})`),
    ),
  })).selector;

test('a selector over mapped names decides as a filter of the API does', () => {
  fc.assert(
    fc.property(selectorOf(validTest), claims, (selector, { g, ...value }) => {
      const list = g === undefined ? {} : { g };
      expect(selectorMistakes(selector, mapClaims(METHOD.config, {}))).toEqual([]);
      expect(matches(selector, { ...value, ...list })).toBe(compileFilter(selector).matches({ value, list }));
    }),
    RUNS,
  );
});

test('a selector that consists of mistakes is reported, and matches nobody', () => {
  fc.assert(
    fc.property(selectorOf(mistakenTest), claims, (selector, given) => {
      expect(selectorMistakes(selector, mapClaims(METHOD.config, {}))).not.toEqual([]);
      expect(matches(selector, given)).toBe(false);
    }),
    RUNS,
  );
});

test('a selector with a mistake only matches those whom it would match with any correction', () => {
  const withGap = selectorOf(fc.oneof(validTest, fc.constant('GAP')));
  fc.assert(
    fc.property(withGap, mistakenTest, validTest, claims, (selector, mistake, correction, given) => {
      const [mistaken, corrected] = [mistake, correction].map((each) =>
        matches(selector.replaceAll('GAP', each), given),
      );
      expect([mistaken, corrected]).not.toEqual([true, false]);
    }),
    RUNS,
  );
});

const awkward = fc.oneof(
  fc.string({ unit: fc.constantFrom('a', 'B', '-', ',', ' ', '\n', '\u212a', '${value.b}', '$&', '\ud800') }),
  fc.string({ unit: 'grapheme', maxLength: 300, size: 'max' }),
  fc.jsonValue({ maxDepth: 2 }),
);

test('a claim only fills its own gap in a bind name', () => {
  fc.assert(
    fc.property(awkward, (a) => {
      const text = typeof a === 'string' ? a : JSON.stringify(a);
      let outcome: string | undefined;
      try {
        outcome = bound({ BindName: 'team-${value.a}-ro' }, { a, b: 'admin' });
      } catch (error) {
        if (!isSteppeError(error, 'ACL_BINDING_FAILED')) throw error;
      }
      const fits = a !== null && /^[a-zA-Z0-9-]{1,120}$/.test(text);
      expect(outcome).toBe(fits ? `team-${text.toLowerCase()}-ro` : undefined);
    }),
    RUNS,
  );
});

test('any claims give a valid token name', () => {
  fc.assert(
    fc.property(awkward, awkward, (a, b) => {
      const name = tokenName(METHOD, mapClaims(METHOD.config, { a, b }));
      expect(Buffer.byteLength(name)).toBeLessThanOrEqual(256);
      expect(name).not.toMatch(/[\p{Cc}\p{Cs}]/u);
    }),
    RUNS,
  );
});
