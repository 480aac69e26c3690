import { expect, test } from '@jest/globals';
import type { MachineFacts } from './machine-facts.js';
import { findObstacles } from './obstacles.js';

const FIRST = { isFirst: true, isServer: true, isClient: false };
const CLIENT = { isFirst: false, isServer: false, isClient: true };
const REGION = { serverNames: ['one'], nodeNames: ['two'], removedServers: ['gone'], aheadMs: 0 };
const USUAL = { hostName: 'one', kernel: 'Linux x86_64', glibc: '2.36', etcd: '3.4.23', offeredEtcd: '', codename: '' };
const NO_ETCD = { lacks: new Set(['etcd']), etcd: '' };

const obstacles = (facts: Partial<MachineFacts>, roles = FIRST, flags = {}) =>
  findObstacles(
    { ...USUAL, lacks: new Set(), usedPorts: [], aheadMs: 0, ...facts } as MachineFacts,
    roles,
    flags,
    roles.isFirst ? undefined : REGION,
  )
    .map(({ cause, remedy }) => `${cause} ${remedy}`)
    .join('\n');

test.each([{ etcd: '3.3.25' }, { ...NO_ETCD, offeredEtcd: '3.3.25' }, { ...NO_ETCD, codename: 'jammy' }])(
  'an old etcd is refused, and not advised: %j',
  (facts) => {
    expect(obstacles(facts)).toMatch(/etcd 3.3.25, .* release of the etcd project.* -single/);
    expect(obstacles(facts, FIRST, { single: true })).toBe('');
    expect(obstacles(facts, CLIENT)).toBe('');
  },
);

test('a newer etcd than that of the distribution is accepted', () => {
  expect(obstacles({ codename: 'jammy' })).toBe('');
  expect(obstacles({ ...NO_ETCD, codename: 'jammy', offeredEtcd: '3.5.16' })).toBe('');
});

test('LMDB needs a newer glibc than etcd', () => {
  expect(obstacles({ glibc: '2.31' }, FIRST, { single: true })).toContain('needs glibc 2.34');
  expect(obstacles({ glibc: '2.31' })).toBe('');
  expect(obstacles({ glibc: '2.31', etcd: '3.3.25' })).not.toContain('-single');
});

test('only the ports of its role must be free', () => {
  expect(obstacles({ usedPorts: [4649] })).toContain('-etcd-port');
  expect(obstacles({ usedPorts: [4649] }, FIRST, { single: true })).toBe('');
  expect(obstacles({ usedPorts: [4646] }, CLIENT, { 'http-port': 4656 })).toBe('');
});

test('its name must be valid, and free in its role', () => {
  expect(obstacles({ hostName: '(none)' })).toContain('Pass -name');
  expect(obstacles({ hostName: 'two' }, CLIENT)).toContain('steppe machine remove two');
  expect(obstacles({ hostName: 'two' }, CLIENT, { name: 'three' })).toBe('');
  expect(obstacles({}, { ...FIRST, isFirst: false })).toContain('with the name one');
});

test('its clock must agree with that of the servers', () => {
  expect(obstacles({ aheadMs: -120_000 }, CLIENT)).toContain('seconds behind');
  expect(obstacles({ aheadMs: 30_000 }, CLIENT)).toBe('');
});

test('a removed server must lose its data first', () => {
  const roles = { ...FIRST, isFirst: false };
  expect(obstacles({ server: {} as never, serverId: 'gone' }, roles)).toContain('-delete-data');
  expect(obstacles({ server: {} as never, serverId: 'other' }, roles)).toBe('');
});
