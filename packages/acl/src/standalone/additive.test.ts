import { expect, test } from '@jest/globals';
import { createAcl } from './create-acl.js';

const resources = { doc: { capabilities: ['view', 'edit'], policies: { read: ['view'] } } } as const;
const acl = createAcl(resources, { grants: 'additive' });
const admin = { name: 'admin', rules: { doc: { '*': { capabilities: ['view', 'edit'] } } } } as const;
const viewer = { name: 'viewer', rules: { doc: { 'hr-*': { policy: 'read' } } } } as const;
const banned = { name: 'banned', rules: 'doc "*" { policy = "deny" }' } as const;

test('a narrower grant takes nothing away, unlike by default', () => {
  expect(acl.compile([admin, viewer]).allows('doc', 'hr-1', 'edit')).toBe(true);
  expect(createAcl(resources).compile([admin, viewer]).allows('doc', 'hr-1', 'edit')).toBe(false);
});

test('a wider deny wins, unlike with the most specific label', () => {
  expect(acl.compile([viewer, banned]).explain('doc', 'hr-1', 'view')).toMatchObject({
    allowed: false,
    reason: 'denied by doc "*" (policy "banned", line 1)',
    grant: undefined,
  });
  expect(
    createAcl(resources, { grants: 'most-specific' }).compile([viewer, banned]).allows('doc', 'hr-1', 'view'),
  ).toBe(true);
});

test('an explanation cites every granting rule, and suggests a grant that hides none', () => {
  const { decidedBy } = acl.compile([admin, viewer]).explain('doc', 'hr-1', 'view');
  expect(decidedBy.map(({ block }) => block)).toEqual(['doc "*"', 'doc "hr-*"']);
  const { grant = '', hides } = acl.compile([viewer]).explain('doc', 'hr-1', 'edit');
  const granted = acl.compile([viewer, { name: 'more', rules: grant }]);
  expect([hides, granted.allows('doc', 'hr-1', 'edit'), granted.allows('doc', 'hr-1', 'view')]).toEqual([
    [],
    true,
    true,
  ]);
});

test('without isStrict, an invalid rule denies all that it matches', () => {
  const lenient = createAcl(resources, { grants: 'additive', isStrict: false });
  const permissions = lenient.compile([viewer, { name: 'typo', rules: 'doc "*" { policy = "dney" }' }]);
  expect(permissions.explain('doc', 'hr-1', 'view').reason).toMatch(/^denied by .* an invalid rule denies/);
});

test('every set of three rules follows the definition', () => {
  const labels = ['*', 'a*', '*b', 'ab', 'a*b'];
  const rules = labels.flatMap((label) => (['view', 'edit', 'deny'] as const).map((word) => ({ label, word })));
  const sets = rules.flatMap((a, i) => rules.slice(i).flatMap((b, j) => rules.slice(i + j).map((c) => [a, b, c])));
  const wrong = sets.filter((set) => {
    const permissions = acl.compile(
      set.map(({ label, word }) => ({ name: 'p', rules: { doc: { [label]: { capabilities: [word] } } } })),
    );
    return ['ab', 'a', 'b', 'axb', 'x'].some((name) => {
      const matching = set.filter(({ label }) => new RegExp(`^${label.replace('*', '.*')}$`).test(name));
      const words = new Set(matching.map(({ word }) => word));
      return permissions.allows('doc', name, 'edit') !== (words.has('edit') && !words.has('deny'));
    });
  });
  expect(wrong).toEqual([]);
});

test('a misspelt mode is refused', () => {
  expect(() => createAcl(resources, { grants: 'aditive' as never })).toThrow('did you mean "additive"?');
});
