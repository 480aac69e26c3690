import { expect, test } from '@jest/globals';
import { OUTER_ADDRESS_ATTRIBUTE } from '@steppe/domain/internal';
import { routedAddress } from './outer-routes.js';

const node = (inner: string, outer?: string, advertised = inner) => ({
  httpAddress: `${advertised}:4646`,
  attributes: { 'unique.network.ip-address': inner, ...(outer && { [OUTER_ADDRESS_ATTRIBUTE]: outer }) },
});

const inside = node('10.0.0.1', '192.0.2.1');
const behindNat = node('10.1.0.5', '192.0.2.5', '192.0.2.5');

test.each([
  ['in the same network', node('10.0.0.2', '192.0.2.2'), inside, '10.0.0.1'],
  ['in a flat network', node('10.0.0.2'), inside, '10.0.0.1'],
  ['on the same machine', behindNat, behindNat, '10.1.0.5'],
  ['in another cloud', inside, behindNat, '192.0.2.5'],
  ['beside the servers, from another cloud', behindNat, inside, '192.0.2.1'],
  ['beside the servers, from a public address', node('203.0.113.1', '203.0.113.1'), inside, '192.0.2.1'],
  [
    'from a neighbour that only advertises a public address',
    node('10.0.0.2', undefined, '192.0.2.2'),
    inside,
    '10.0.0.1',
  ],
  ['whose node only advertises a public address', behindNat, node('10.0.0.2', undefined, '192.0.2.2'), '192.0.2.2'],
  ['without an outer address', behindNat, node('10.0.0.2'), '10.0.0.2'],
  ['whose node claims a local outer address', behindNat, node('10.0.0.2', '127.0.0.1'), '10.0.0.2'],
])('the ingress reaches an instance %s', (_, ingress, own, expected) => {
  expect(routedAddress({ address: own.attributes['unique.network.ip-address'] }, own, ingress)).toBe(expected);
});

test('an address that is not the main one of the node stays', () => {
  expect(routedAddress({ address: '172.26.64.2' }, inside, behindNat)).toBe('172.26.64.2');
});
