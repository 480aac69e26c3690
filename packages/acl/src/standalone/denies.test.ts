import { describe, expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { allowedCapabilities } from '../decision/allowed-capabilities.js';
import { createAcl } from './create-acl.js';

const resources = { doc: { capabilities: ['view', 'edit', 'delete'], policies: { read: ['view'] } } } as const;
const acl = createAcl(resources);
const of = (...texts: string[]) => acl.compile(texts.map((rules, n) => ({ name: `p${n}`, rules })));
const deny = (label: string, more = ''): string => `doc "${label}" { policy = "deny" ${more} }\n`;
const read = (label: string, more = ''): string => `doc "${label}" { policy = "read" ${more} }\n`;

describe('a deny that a grant would override', () => {
  test('is refused with both rules and the remedies', () => {
    expect(() => of(`\n${read('hr-*')}`, deny('*'))).toThrow(
      expect.objectContaining({
        code: 'ACL_POLICY_INVALID',
        message:
          'doc "*" (policy "p1", line 1) would not deny what the more specific doc "hr-*" (policy "p0", line 2) grants. ' +
          'Add "hr-*" to the except_names of the deny if it is meant as an exception, or choose the option ' +
          "grants: 'additive', with which every deny wins, or 'most-specific', with which the more specific label does",
      }),
    );
  });

  test.each([
    deny('hr-*') + read('hr-1'),
    deny('*-old') + read('public-*'),
    deny('*x*') + read('ab*'),
    deny('*', 'except_names = ["hr-1*"]') + read('hr-*'),
    deny('*', 'except_capabilities = ["edit"]') + read('a'),
  ])('is refused: %s', (rules) => expect(() => of(rules)).toThrow('would not deny'));

  test.each([
    deny('hr-*') + read('*') + read('hr-*') + read('it-*') + read('it-1'),
    deny('*') + read('a') + deny('a'),
    `${deny('*')}doc "a" {}`,
    deny('*', 'except_names = ["hr-*"]') + read('hr-1') + read('hr-2*'),
    deny('*-old') + read('public-*', 'except_names = ["*-old"]'),
    deny('*', 'except_capabilities = ["view"]') + read('a'),
  ])('is not seen in %s', (rules) => expect(() => of(rules)).not.toThrow());

  test('is not suggested by an explanation', () => {
    expect(of(`${deny('*')}doc "a*" {}`).explain('doc', 'ab', 'view')).toMatchObject({
      grant: undefined,
      obstacles: [{ block: 'doc "*"' }],
    });
  });

  test.each([
    ['prefixes', (n: number) => deny(`d${n}-*`) + read(`grant-${n}-*`) + read(`grant-${n}`)],
    ['suffixes', (n: number) => deny(`*-${n}d`) + read(`*-${n}-grant`)],
    ['overlaps that the denies win', (n: number) => deny(`*-a-long-deny-${n}`) + read(`${n}-*`)],
    ['middle pieces', (n: number) => deny(`*a-common-piece*<${n}>*`) + read(`a-common-piece-${n}`)],
  ])('is sought in linear time among %s', (_, write) => {
    const compile = (size: number) =>
      createAcl(resources).compile(Array.from({ length: size }, (_, n) => ({ name: 'p', rules: write(n) })));
    expect(inLinearTime(8_000, compile).allows('doc', 'other', 'view')).toBe(false);
  });

  test('is not sought among too many exceptions', () => {
    const rules = Array.from({ length: 1_001 }, (_, n) => deny('*', 'except_names = ["a*"]') + read(`a${n}`));
    expect(() => of(rules.join(''))).toThrow('too many overlapping except_names');
  });
});

describe('everything except', () => {
  test.each([
    [
      'some capabilities',
      { '*': { capabilities: ['*'], except_capabilities: ['delete'] } },
      ['view edit', 'view edit'],
    ],
    ['some names', { '*': { capabilities: ['*'], except_names: ['hr-*'] } }, ['', 'view edit delete']],
    [
      'some names, which wider rules decide',
      { '*': { policy: 'read' }, '*-*': { policy: 'deny', except_names: ['it-*'] } },
      ['', 'view'],
    ],
    [
      'some capabilities, in a deny',
      { '*': { capabilities: ['*'] }, 'hr-*': { policy: 'deny', except_capabilities: ['view'] } },
      ['view', 'view edit delete'],
    ],
  ] as const)('%s', (_, doc, expected) => {
    for (const options of [{}, { grants: 'additive' }] as const) {
      const permissions = createAcl(resources, options).compile([{ name: 'p', rules: { doc } }]);
      expect(['hr-1', 'it-1'].map((name) => allowedCapabilities(permissions, 'doc', name).join(' '))).toEqual(expected);
    }
  });

  test.each([
    [read('*', 'except_capabilities = ["delte"]'), 'did you mean "delete"?'],
    [read('*', 'except_capabilities = ["deny"]'), 'unknown capability "deny"'],
    [read('*', 'except_names = "a"'), 'except_names must be a list of strings'],
    [read('*', 'except_names = [""]'), 'must be a string of 1 to 256 characters'],
    [read('a', 'except_names = ["a"]'), 'except_names needs a label with "*"'],
    [read('hr-*', 'except_names = ["rh-1"]'), 'the exception "rh-1" matches none'],
    [read('hr-*', 'except_names = ["rh-*"]'), 'the exception "rh-*" matches none'],
    ['doc "*" { except_capabilities = ["edit"] }', 'an exception needs a policy or capabilities'],
  ])('is refused in %s', (rules, message) => expect(() => of(rules)).toThrow(message));

  test('does not lift a deny in the same list', () => {
    expect(of('doc "*" { capabilities = ["*", "deny"] }').allows('doc', 'a', 'view')).toBe(false);
  });
});

describe.each([{}, { grants: 'additive' }, { grants: 'most-specific' }] as const)(
  'without isStrict, and with %j',
  (options) => {
    const compile = (rules: string) =>
      createAcl(resources, { ...options, isStrict: false }).compile([{ name: 'p', rules }]);

    test.each([
      ['docs "a" { policy = "deny" }', 'did you mean "doc"? Its deny cannot be ignored'],
      ['{"Doc": {"a": {"capabilities": ["deny"]}}}', 'did you mean "doc"?'],
      ['doc { policy = "deny" }', 'a deny needs a label'],
    ])('the deny of %s is not lost', (rules, message) => expect(() => compile(rules)).toThrow(message));

    test('the rules of other applications are ignored', () => {
      const permissions = compile(`${read('*')}order "a" { policy = "deny" }\ndocs "a" { policy = "read" }`);
      expect(permissions.allows('doc', 'a', 'view')).toBe(true);
    });
  },
);

test('an invalid rule that denies is not overridden either', () => {
  const rules = `doc "*" { policy = "dney" }\n${read('a')}`;
  expect(() => createAcl(resources, { isStrict: false }).compile([{ name: 'p', rules }])).toThrow(
    'denies because it is invalid',
  );
});
