import type { AclPolicy } from '@steppe/domain';
import { describe, expect, test } from '@jest/globals';
import type { Acl } from '../decision/acl.js';
import { allows, parseCheck, resourceCheck } from '../decision/checks.js';
import { compileAcl } from '../decision/compile-acl.js';
import { ABSENT_ACL, clientAcl, DISABLED_ACL, MANAGEMENT_ACL, SERVER_ACL } from '../decision/special-acls.js';
import { explain } from '../explain/explain.js';
import { hashPolicy } from '../objects/content-hash.js';
import { preparePolicy } from '../objects/policies.js';
import { checkAddedResources } from './built-in-resources.js';
import { parsePolicy } from './parse-policy.js';
import { MAX_POLICY_BYTES } from './policy-size.js';

const INVOICE = { name: 'invoice', capabilities: ['view', 'approve'], policies: { read: ['view'] } };
const view = (name: string) => resourceCheck(INVOICE, name, 'view');
const aclOf = (...texts: string[]): Acl => compileAcl(texts.map((text) => parsePolicy(text)));
const write = (rules: string, resources = [INVOICE]): AclPolicy =>
  preparePolicy(
    { name: 'p', description: '', rules, jobAcl: undefined, hash: '', createIndex: 0, modifyIndex: 0 },
    undefined,
    resources,
  );

describe('writing a policy', () => {
  test('keeps a text that has a built-in rule', () => {
    const rules = 'invoice "a" { policy = "read" }\nNamespace "a" { policy = "read" }\ninvoice "b" {}';
    expect(write(rules).rules).toBe(rules);
  });

  test.each(['invoice "a" { policy = "read" } # end', '\n{"invoice": {"a": {"policy": "read"}}}'])(
    'makes %j readable without the resource, and grants nothing else',
    (rules) => {
      const policy = write(rules);
      expect(policy.hash).toBe(hashPolicy(policy));
      expect(write(policy.rules).rules).toBe(policy.rules);
      const acl = aclOf(policy.rules);
      expect([allows(acl, view('a')), acl.allowOperatorRead(), acl.allowOperatorOperation('keyring-read')]).toEqual([
        true,
        false,
        false,
      ]);
      expect(aclOf(policy.rules, 'operator { policy = "read" }').allowOperatorOperation('keyring-read')).toBe(true);
    },
  );

  test.each([
    [
      'invoice "a" { capabilities = ["aprove"] }',
      'At 1:31: invoice "a": unknown capability "aprove"; did you mean "approve"?',
    ],
    ['agent { policy = "read" }\nInvoice "a" {}', 'At 2:1: unknown resource "Invoice"; did you mean "invoice"?'],
    ['namspace "a" {}', 'did you mean "namespace"?'],
    ['invoice "a" {}\nagent { policy = "x" }', 'Invalid agent policy'],
    ['invoice "b" {}\nnamespace "a" "b" {}', 'Invalid or duplicate policy keys: b'],
  ])('refuses %j', (rules, message) => {
    expect(() => write(rules)).toThrow(message);
  });

  test('refuses a text that the added rule would make too long', () => {
    expect(() => write('invoice "a" {} #'.padEnd(MAX_POLICY_BYTES, '-'))).toThrow('text is longer than');
  });

  test('refuses the blocks of a resource that is not declared', () => {
    expect(() => write('invoice "a" {}\noperator {}', [])).toThrow('Invalid or duplicate policy keys: a, invoice');
  });
});

test.each([
  'invoice = 1',
  'invoice { policy = "read" }',
  'INVOICE "a" { policy = "read" }',
  'invoice "a" "b" { policy = "read" }',
  'invoice "a" { capabilities = ["view", "void"] }',
  'invoice "a" { policy = "read" unless = "paid" }',
])('the stored block %s grants nothing, and leaves the other rules alone', (block) => {
  const acl = aclOf(`${block}\nagent { policy = "read" }\ninvoice "b" { policy = "read" }`);
  expect([allows(acl, view('a')), allows(acl, view('b')), acl.allowAgentRead()]).toEqual([false, true, true]);
});

test('an invalid stored block overrides a wider grant, and the explanation says so', () => {
  const rules = 'invoice "*" { policy = "read" }\ninvoice "a" { policy = "hide" }\noperator {}';
  expect(allows(aclOf(rules), view('a'))).toBe(false);
  expect(explain([{ name: 'p', rules }], view('a')).reason).toMatch(
    /^denied by invoice "a" \(policy "p", line 2\), because .*unknown policy "hide"/,
  );
});

test('without rules, only management passes', () => {
  const answers = (acls: readonly Acl[]) => acls.map((acl) => allows(acl, view('a')));
  expect(answers([MANAGEMENT_ACL, DISABLED_ACL])).not.toContain(false);
  expect(answers([ABSENT_ACL, SERVER_ACL, clientAcl('default')])).not.toContain(true);
});

test('a check as data must name a declared resource and capability', () => {
  expect(parseCheck('ResourceOp', ['invoice', 'a', 'view'], [INVOICE])).toEqual(view('a'));
  expect(() => parseCheck('ResourceOp', ['invoice', 'a', 'view'])).toThrow('no extension adds any');
  expect(() => parseCheck('ResourceOp', ['invoce', 'a', 'view'], [INVOICE])).toThrow('did you mean "invoice"?');
  expect(() => parseCheck('ResourceOp', ['invoice', 'a', 'deny'], [INVOICE])).toThrow('unknown capability "deny"');
});

test.each([
  [['namespace'], 'a built-in block'],
  [['Host_Volume'], 'a built-in block'],
  [['agent'], 'a built-in block'],
  [['invoice', 'Invoice'], 'share the key "invoice"'],
])('the names %j are refused', (names, message) => {
  expect(() => checkAddedResources(names.map((name) => ({ ...INVOICE, name })))).toThrow(message);
});
