import { describe, expect, test } from '@jest/globals';
import { parsePolicy } from '../language/parse-policy.js';
import { checkOf } from '../testing/notation.js';
import { allows } from './checks.js';
import { compileAcl } from './compile-acl.js';

const RULES = `namespace "*" {
  policy = "write"
  variables { path "*" { capabilities = ["read"] } }
}`;
const acl = compileAcl([parsePolicy(RULES)]);

describe('a policy that may write in every namespace', () => {
  test.each([
    ['NsOp(steppe.backups, list-jobs)', true],
    ['NsOp(steppe.backups, read-job)', true],
    ['NsOp(steppe.backups, submit-job)', false],
    ['NsOp(steppe.backups, alloc-exec)', false],
    ['NsOp(steppe.backups, read-fs)', false],
    ['Var(steppe.backups, nomad/jobs/web, read)', false],
    ['NsOp(steppe-backups, submit-job)', true],
    ['Var(steppe-backups, nomad/jobs/web, read)', true],
  ])('answers %s with %s', (check, isAllowed) => {
    expect(allows(acl, checkOf(check))).toBe(isAllowed);
  });
});
