import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { compileAcl } from '../decision/compile-acl.js';
import { Glob } from '../decision/glob.js';
import { parsePolicy } from '../language/parse-policy.js';
import { createAcl } from './create-acl.js';

const CAPABILITIES = ['view', 'edit'] as const;
const RESOURCE = { name: 'doc', capabilities: CAPABILITIES };
const resources = { doc: { capabilities: CAPABILITIES } };

interface Rule {
  readonly label: string;
  readonly word: string;
  readonly names: readonly string[];
  readonly capabilities: readonly string[];
}

/** Every name of up to six letters, which is enough for any two labels to meet. */
const NAMES = Array.from({ length: 126 }, (_, n) =>
  (n + 2).toString(2).slice(1).replaceAll('0', 'a').replaceAll('1', 'b'),
);
const matches = (label: string, name: string): boolean => new RegExp(`^${label.replaceAll('*', '.*')}$`).test(name);
const label = fc.string({ unit: fc.constantFrom('a', 'b', '*'), minLength: 1, maxLength: 3 });
const plainRule = fc.record({
  label,
  word: fc.constantFrom('view', 'edit', '*', 'deny'),
  names: fc.constant([]),
  capabilities: fc.constant([]),
});
const exceptingRule = fc.tuple(plainRule, fc.array(label, { maxLength: 2 }), fc.subarray([...CAPABILITIES])).map(
  ([rule, names, capabilities]): Rule => ({
    ...rule,
    capabilities,
    names: names.filter(
      (each) => rule.label.includes('*') && NAMES.some((name) => matches(each, name) && matches(rule.label, name)),
    ),
  }),
);
const anyRule = fc.oneof(plainRule, exceptingRule);

const listed = (key: string, words: readonly string[]): string =>
  words.length === 0 ? '' : `${key} = ${JSON.stringify(words)}\n`;
const policiesOf = (rules: readonly Rule[]) =>
  rules.map(({ label, word, names, capabilities }, n) => ({
    name: `${n}`,
    rules: `doc "${label}" {\n${listed('capabilities', [word])}${listed('except_names', names)}${listed('except_capabilities', capabilities)}}`,
  }));

/** The rules of the README, with regular expressions and linear searches. */
function model(rules: readonly Rule[], name: string, capability: string) {
  const applying = rules.filter(
    ({ label, word, names, capabilities }) =>
      matches(label, name) &&
      !names.some((each) => matches(each, name)) &&
      !(word === 'deny' && capabilities.includes(capability)),
  );
  const labels = applying.map(({ label }) => label);
  const deciding = labels.includes(name) ? name : labels.toSorted((a, b) => Glob.compare(new Glob(a), new Glob(b)))[0];
  const isDenied = (some: readonly Rule[]): boolean => some.some(({ word }) => word === 'deny');
  const allows = (some: readonly Rule[]): boolean =>
    !isDenied(some) &&
    some.some(({ word, capabilities }) => [capability, '*'].includes(word) && !capabilities.includes(capability));
  const specific = allows(applying.filter(({ label }) => label === deciding));
  return { 'most-specific': specific, additive: allows(applying), isOverridden: specific && isDenied(applying) };
}

const checks = (names: readonly string[]) => names.flatMap((name) => CAPABILITIES.map((each) => [name, each] as const));

test('exceptions follow the model under both kinds of grants, in explanations and in an agent', () => {
  fc.assert(
    fc.property(fc.array(anyRule, { maxLength: 40, size: 'max' }), (rules) => {
      const policies = policiesOf(rules);
      const stored = compileAcl(policies.map((each) => parsePolicy(`${each.rules}\noperator {}`)));
      for (const grants of ['most-specific', 'additive'] as const) {
        const permissions = createAcl(resources, { grants }).compile(policies);
        for (const [name, capability] of checks(NAMES.slice(0, 14))) {
          const expected = model(rules, name, capability);
          const { allowed, decidedBy } = permissions.explain('doc', name, capability);
          expect([
            allowed,
            allowed && decidedBy.length === 0,
            stored.allowResourceOperation(RESOURCE, name, capability),
          ]).toEqual([expected[grants], false, expected['most-specific']]);
        }
      }
    }),
    { numRuns: 60 },
  );
});

function isRefused(rules: readonly Rule[]): boolean {
  try {
    createAcl(resources).compile(policiesOf(rules));
    return false;
  } catch (error) {
    expect((error as Error).message).toContain('would not deny');
    return true;
  }
}

const isOverridden = (rules: readonly Rule[], names = NAMES): boolean =>
  checks(names).some((check) => model(rules, ...check).isOverridden);

test('by default, no accepted rules override a deny', () => {
  fc.assert(
    fc.property(fc.array(anyRule, { minLength: 2, maxLength: 6 }), (rules) => isRefused(rules) || !isOverridden(rules)),
    { numRuns: 300 },
  );
});

test('rules without exceptions are refused only for a grant that overrides a deny', () => {
  fc.assert(
    fc.property(fc.array(plainRule, { minLength: 2, maxLength: 5 }), (rules) => {
      const denies = rules.filter(({ word }) => word === 'deny');
      const grants = rules.filter(({ label }) => !denies.some((deny) => deny.label === label));
      expect(isRefused(rules)).toBe(denies.some((deny) => grants.some((grant) => isOverridden([deny, grant]))));
    }),
    { numRuns: 300 },
  );
});
