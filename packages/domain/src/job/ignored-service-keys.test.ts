import { expect, test } from '@jest/globals';
import { ignoredServiceKeys } from './ignored-service-keys.js';
import { JOB_WIRE } from './job.js';

const warningsOf = (service: object, template: object = {}): readonly string[] => {
  const Tasks = [{ Name: 't', Services: [service], Templates: [template] }];
  return ignoredServiceKeys(
    JOB_WIRE.decode({ Namespace: 'own', TaskGroups: [{ Name: 'g', Services: [service], Tasks }] }, 'Job'),
  );
};
const inBoth = (what: string): readonly unknown[] =>
  ['group "g"', 'task "t"'].map((place) => expect.stringContaining(`${place} has ${what}`));

test.each([
  ['identity', { Identity: {} }],
  ['expose', { Checks: [{ Expose: true }] }],
  ['notes', { Checks: [{ Notes: 'n' }] }],
  ['IPv6', { AddressMode: 'alloc_ipv6' }],
  ['IPv6', { Checks: [{ AddressMode: 'alloc_ipv6' }] }],
  ['Namespace', { Namespace: 'other' }],
])('%s has a warning: %j', (what, service) => {
  expect(warningsOf(service)).toEqual(inBoth(what));
});

test.each([
  ['meta', { Meta: { a: 'b' } }],
  ['canary_meta', { CanaryMeta: { a: 'b' } }],
  ['tagged_addresses', { TaggedAddresses: { a: 'b' } }],
  ['weights', { Weights: {} }],
  ['enable_tag_override', { EnableTagOverride: true }],
  ['kind', { Kind: 'api-gateway' }],
])('%s has a warning only with the provider nomad', (what, service) => {
  expect(warningsOf({ ...service, Provider: 'nomad', Namespace: 'own' })).toEqual(inBoth(what));
  expect(warningsOf(service)).toEqual([]);
});

test('vault_grace has a warning', () => {
  expect(warningsOf({}, { VaultGrace: 1e9 })).toEqual([expect.stringContaining('task "t" has vault_grace')]);
});
