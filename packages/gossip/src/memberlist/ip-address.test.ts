import { expect, test } from '@jest/globals';
import { addressOf, hostOf } from './ip-address.js';

test.each([
  ['10.1.2.3', 4],
  ['::', 16],
  ['::1', 16],
  ['2001:db8::1', 16],
  ['2001:db8:0:1:1:1:1:1', 16],
  ['2001:db8::1:0:0:1', 16],
  ['fe80::', 16],
  ['1:2:3:4:5:6:7:8', 16],
])('converts %s to %p bytes and back to the same text', (text, length) => {
  const bytes = addressOf(text);
  expect(bytes).toHaveLength(length);
  expect(hostOf(bytes as Uint8Array)).toBe(text);
});

test('omits the longest run of zero groups, and the first of equally long ones', () => {
  expect(hostOf(addressOf('1:0:0:2:0:0:0:3') as Uint8Array)).toBe('1:0:0:2::3');
  expect(hostOf(addressOf('1:0:0:2:3:0:0:4') as Uint8Array)).toBe('1::2:3:0:0:4');
  expect(hostOf(addressOf('10:0:0:100:1:1:1:1') as Uint8Array)).toBe('10::100:1:1:1:1');
});

test('formats an IPv4 address in 16 bytes as IPv4', () => {
  const mapped = addressOf('::ffff:10.1.2.3') as Uint8Array;
  expect(mapped).toHaveLength(16);
  expect(hostOf(mapped)).toBe('10.1.2.3');
});

test.each([
  ['::10.1.2.3', '::a01:203'],
  ['64:ff9b::10.1.2.3', '64:ff9b::a01:203'],
  ['fe80::1%eth0.100', 'fe80::1'],
  ['1:2:3:4:5:6:7::', '1:2:3:4:5:6:7:0'],
])('normalizes %s to %s', (host, normalized) => {
  expect(hostOf(addressOf(host) as Uint8Array)).toBe(normalized);
});

test('returns undefined for invalid addresses', () => {
  expect(addressOf('example.org')).toBeUndefined();
  expect(addressOf('010.1.2.3')).toBeUndefined();
  expect(hostOf(new Uint8Array(5))).toBeUndefined();
});
