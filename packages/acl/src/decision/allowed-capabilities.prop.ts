import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/runtime/simulation';
import fc from 'fast-check';
import { parsePolicy } from '../language/parse-policy.js';
import { RandomCase } from '../testing/random-case.js';
import type { Acl } from './acl.js';
import { allowedCapabilities } from './allowed-capabilities.js';
import { allows, type AclCheck } from './checks.js';
import { compileAcl } from './compile-acl.js';
import { DENY_ALL_ACL, DISABLED_ACL, MANAGEMENT_ACL, SERVER_ACL } from './special-acls.js';

/** The list that answers a check, and the word to look for. */
function listFor(acl: Acl, ask: AclCheck): readonly [readonly string[], string] | undefined {
  if (ask.check === 'NsOp') return [allowedCapabilities(acl, 'namespace', ask.namespace), ask.operation];
  if (ask.check === 'PoolOp') return [allowedCapabilities(acl, 'node_pool', ask.pool), ask.operation];
  if (ask.check === 'HvOp') return [allowedCapabilities(acl, 'host_volume', ask.volume), ask.operation];
  if (ask.check === 'OperatorOp') return [allowedCapabilities(acl, 'operator'), ask.capability];
  if (ask.check === 'SentinelOp') return [allowedCapabilities(acl, 'sentinel'), ask.capability];
  if (ask.check === 'Var' && (ask.claim === undefined || ['read', 'list'].includes(ask.operation)))
    return [allowedCapabilities(acl, 'variables', ask.namespace, ask.path, ask.claim), ask.operation];
  const [, kind, level] = /^(agent|node|operator|quota|plugin)(read|write|list)$/.exec(ask.check.toLowerCase()) ?? [];
  return level === undefined ? undefined : [allowedCapabilities(acl, kind as 'agent'), level];
}

test('a capability is listed exactly if its check passes, and deny never is', () => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const cases = new RandomCase(new SeededRandom(seed));
      const compiled = compileAcl(Array.from({ length: 4 }, () => parsePolicy(cases.policy())));
      const asked = Array.from({ length: 40 }, () => cases.check());
      for (const acl of [compiled, MANAGEMENT_ACL, DISABLED_ACL, DENY_ALL_ACL, SERVER_ACL]) {
        const wrong = asked.filter((ask) => {
          const [list, word = ''] = listFor(acl, ask) ?? [];
          return list !== undefined && list.includes(word) !== (word !== 'deny' && allows(acl, ask));
        });
        expect(wrong).toEqual([]);
      }
    }),
  );
});

test('wrong arguments neither compile nor run', () => {
  // @ts-expect-error -- no such kind
  expect(() => allowedCapabilities(MANAGEMENT_ACL, 'constructor')).toThrow('unknown resource "constructor"');
  // @ts-expect-error -- no path
  expect(() => allowedCapabilities(MANAGEMENT_ACL, 'variables', 'a')).toThrow('the path must be a non-empty string');
  // @ts-expect-error -- no such capability
  expect(allowedCapabilities(MANAGEMENT_ACL, 'namespace', 'a').includes('read-jobs')).toBe(false);
});
