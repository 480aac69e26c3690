import { describe, expect, test } from '@jest/globals';
import { explain } from '../explain/explain.js';
import { parsePolicy } from '../language/parse-policy.js';
import { checkOf } from '../testing/notation.js';
import { allowedCapabilities } from './allowed-capabilities.js';
import { compileAcl } from './compile-acl.js';

const ruleFor = (name: string, path = '*', capability = 'read'): string =>
  `namespace "${name}" {\n policy = "write"\n variables { path "${path}" { capabilities = ["${capability}"] } }\n}`;
const compile = (...rules: readonly string[]) => compileAcl(rules.map((each) => parsePolicy(each)));

describe.each(['steppe-ingress', 'steppe-notifications', 'steppe.backups'])('in the namespace %s', (name) => {
  test.each(['*', 'steppe*', `${name.replace('.', '*')}*`])('the pattern %s only shows jobs', (pattern) => {
    const acl = compile(ruleFor(pattern), ruleFor(pattern, 'key'));
    expect(allowedCapabilities(acl, 'namespace', name).toSorted()).toEqual(['list-jobs', 'read-job']);
    expect(allowedCapabilities(acl, 'variables', name, 'key')).toEqual([]);
  });

  test('a task reads the variables of its job', () => {
    const claim = { namespace: name, jobId: 'a', group: 'g', task: 't' };
    expect(compile(ruleFor('*')).allowVariableOperation(name, 'nomad/jobs/a', 'read', claim)).toBe(true);
  });
});

test('a pattern grants everything in a namespace with a similar name', () => {
  const acl = compile(ruleFor('*'));
  expect(acl.allowNamespaceOperation('steppe-backups', 'submit-job')).toBe(true);
  expect(acl.allowVariableOperation('steppe-ingress2', 'key', 'read')).toBe(true);
});

test('a rule with the exact name grants what it lists, and a closer pattern can only take that away', () => {
  const long = 'certificates/of/a/long/domain';
  const may = (capability: string, operation: string): boolean =>
    compile(ruleFor('steppe-ingress'), ruleFor('*', long, capability)).allowVariableOperation(
      'steppe-ingress',
      long,
      operation,
    );
  expect([may('read', 'read'), may('write', 'write'), may('deny', 'read')]).toEqual([true, false, false]);
  const acl = compile(ruleFor('steppe-ingress'), ruleFor('*'));
  expect(acl.allowNamespaceOperation('steppe-ingress', 'submit-job')).toBe(true);
  expect(acl.allowVariableOperation('steppe-notifications', 'key', 'read')).toBe(false);
});

test.each(['NsOp(steppe-ingress, submit-job)', 'Var(steppe-ingress, key, read)'])('%s is explained', (check) => {
  expect(explain([{ name: 'all', rules: ruleFor('*') }], checkOf(check))).toMatchObject({
    reason: 'denied: in the namespace steppe-ingress, a pattern grants only list-jobs and read-job',
    grant: expect.stringMatching(/^namespace "steppe-ingress" /),
  });
});
