import { expect, test } from '@jest/globals';
import { allows, type AclCheck } from './checks.js';
import { MANAGEMENT_ACL } from './special-acls.js';

test.each(['ReadJob', 'toString'])('the unknown check %s fails, and the error names it', (check) => {
  expect(() => allows(MANAGEMENT_ACL, { check } as AclCheck)).toThrow(`unknown check "${check}"`);
});
