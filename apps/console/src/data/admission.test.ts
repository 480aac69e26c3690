import { expect, test } from '@jest/globals';
import { ConnectionFailed, UnexpectedResponse, type ACLPolicy } from '@steppe/api';
import { grantsAnything, refusalIn } from './admission.js';

test.each([
  [403, 'Permission denied', 'unknown'],
  [500, 'ACL token expired', 'expired'],
  [500, 'No cluster leader', undefined],
  [502, 'Bad Gateway', undefined],
  [403, '<html>Forbidden</html>', undefined],
])('the response %i %j says that the token is %s', (status, body, refusal) => {
  expect(refusalIn(new UnexpectedResponse({ status, header: () => null }, body))).toBe(refusal);
});

test('a lost connection says nothing about the token', () => {
  expect(refusalIn(new ConnectionFailed('refused'))).toBeUndefined();
});

test.each([
  [{}, false],
  [{ Namespaces: [{ Policy: 'deny', Capabilities: ['deny'] }], Node: { Policy: 'deny' } }, false],
  [{ Namespaces: [{ Policy: '', Capabilities: ['list-jobs'] }] }, true],
  [{ Namespaces: [{ Policy: '', Variables: { Paths: [{ Capabilities: ['read'] }] } }] }, true],
  [{ Node: { Policy: 'read' } }, true],
])('whether %j grants anything: %s', (rules, isGranted) => {
  expect(grantsAnything(rules as ACLPolicy['RulesJSON'])).toBe(isGranted);
});
