import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { allowedCapabilities } from '../decision/allowed-capabilities.js';
import { allows, resourceCheck } from '../decision/checks.js';
import { compileAcl } from '../decision/compile-acl.js';
import { parsePolicy } from '../language/parse-policy.js';
import { portableRules } from '../language/portable-rules.js';
import { createAcl } from './create-acl.js';

const CAPABILITIES = ['view', 'approve', 'pay'] as const;
const SHORTHANDS = { read: ['view'], write: ['view', 'approve'] } as const;
const KINDS = ['invoice', 'order'] as const;
const DEFINITION = { capabilities: CAPABILITIES, policies: SHORTHANDS };
const RESOURCES = KINDS.map((name) => ({ name, ...DEFINITION }));
const acl = createAcl({ invoice: DEFINITION, order: DEFINITION }, { grants: 'most-specific' });

interface Rule {
  readonly kind: string;
  readonly label: string;
  readonly policy: 'read' | 'write' | 'deny' | undefined;
  readonly capabilities: readonly string[];
}

const text = (...units: string[]) => fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength: 3 });
const rule: fc.Arbitrary<Rule> = fc.record({
  kind: fc.constantFrom(...KINDS),
  label: text('a', 'b', 'é', '*', '*'),
  policy: fc.constantFrom(undefined, undefined, 'read', 'write', 'write', 'deny'),
  capabilities: fc.array(fc.constantFrom(...CAPABILITIES, ...CAPABILITIES, 'deny'), { maxLength: 2 }),
});
const policySets = fc.array(fc.array(rule, { maxLength: 12 }), { maxLength: 4 });
const questions = fc.array(fc.tuple(fc.constantFrom(...KINDS), text('a', 'b', 'é'), fc.constantFrom(...CAPABILITIES)), {
  minLength: 10,
});

/** The rules of the README, with regular expressions and linear searches. */
function model(rules: readonly Rule[], kind: string, name: string, capability: string): boolean {
  const literal = (label: string): number => Buffer.byteLength(label.replaceAll('*', ''));
  const matching = rules.filter(
    (each) => each.kind === kind && new RegExp(`^${each.label.replaceAll('*', '.*')}$`).test(name),
  );
  const labels = matching.map(({ label }) => label);
  const closest = labels
    .toSorted((a, b) => literal(a) - literal(b) || Buffer.compare(Buffer.from(a), Buffer.from(b)))
    .at(-1);
  const words = new Set(
    matching
      .filter(({ label }) => label === (labels.includes(name) ? name : closest))
      .flatMap(({ policy, capabilities }) => [
        ...capabilities,
        ...(policy === undefined ? [] : policy === 'deny' ? [policy] : SHORTHANDS[policy]),
      ]),
  );
  return words.has(capability) && !words.has('deny');
}

const asHcl = (rules: readonly Rule[]): string =>
  rules
    .map(
      ({ kind, label, policy, capabilities }) =>
        `${kind} "${label}" { ${policy === undefined ? '' : `policy = "${policy}"`} capabilities = ${JSON.stringify(capabilities)} }`,
    )
    .join('\n');

const asJson = (rules: readonly Rule[]): string =>
  rules.length === 0
    ? ''
    : `{${rules.map(({ kind, label, ...body }) => `"${kind}": ${JSON.stringify({ [label]: body })}`).join(',\n')}}`;

const named = (policies: readonly (readonly Rule[])[], write: typeof asHcl) =>
  policies.map((rules, n) => ({ name: `${n}`, rules: write(rules) }));

test('HCL, JSON, objects and the policies of an agent agree with a naive model, in any order', () => {
  let granted = 0;
  fc.assert(
    fc.property(policySets, questions, (policies, asked) => {
      const objects = policies
        .flat()
        .map(({ kind, label, ...body }) => ({ name: 'p', rules: { [kind]: { [label]: body } } }));
      const alone = [named(policies, asHcl), named(policies, asJson).toReversed(), objects].map((each) =>
        acl.compile(each),
      );
      const stored = [asHcl, asJson].map((write) =>
        compileAcl(policies.map((rules) => parsePolicy(portableRules(write(rules), RESOURCES)))),
      );
      for (const [kind, name, capability] of asked) {
        const expected = model(policies.flat(), kind, name, capability);
        const ask = resourceCheck(RESOURCES[KINDS.indexOf(kind)] as (typeof RESOURCES)[0], name, capability);
        const answers = [
          ...alone.map((each) => each.allows(kind, name, capability)),
          ...stored.map((each) => allows(each, ask)),
        ];
        expect(answers).toEqual(answers.map(() => expected));
        granted += Number(expected);
      }
    }),
    { numRuns: 300 },
  );
  expect(granted).toBeGreaterThan(100);
});

test('an explanation agrees with the model, cites real lines, and has a working grant unless a deny blocks it', () => {
  fc.assert(
    fc.property(policySets, questions, (policies, asked) => {
      const texts = named(policies, asHcl);
      for (const question of asked) {
        const { allowed, decidedBy, grant, obstacles } = acl.compile(texts).explain(...question);
        expect(allowed).toBe(model(policies.flat(), ...question));
        for (const { policy, line, block } of decidedBy)
          expect(texts[Number(policy)]?.rules.split('\n')[line - 1]).toContain(block);
        expect(acl.compile([...texts, { name: 'grant', rules: grant ?? '' }]).allows(...question)).toBe(
          obstacles.length === 0,
        );
      }
    }),
    { numRuns: 100 },
  );
});

test('the allowed capabilities are those whose checks pass', () => {
  const additive = createAcl({ invoice: DEFINITION, order: DEFINITION }, { grants: 'additive' });
  fc.assert(
    fc.property(policySets, questions, (policies, asked) => {
      const texts = named(policies, asHcl);
      const stored = compileAcl(texts.map(({ rules }) => parsePolicy(portableRules(rules, RESOURCES))));
      const added = additive.compile(texts);
      for (const [kind, name] of asked) {
        const expected = CAPABILITIES.filter((each) => model(policies.flat(), kind, name, each));
        expect(allowedCapabilities(acl.compile(texts), kind, name)).toEqual(expected);
        expect(allowedCapabilities(stored, { name: kind, ...DEFINITION }, name)).toEqual(expected);
        expect(allowedCapabilities(added, kind, name)).toEqual(
          CAPABILITIES.filter((each) => added.allows(kind, name, each)),
        );
      }
    }),
    { numRuns: 40 },
  );
});
