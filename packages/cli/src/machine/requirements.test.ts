import { expect, test } from '@jest/globals';
import type { MachineFacts } from './machine-facts.js';
import { findDiskProblems, missingPackages } from './requirements.js';

const lacking = (names: string, others: Partial<MachineFacts> = {}): MachineFacts =>
  ({
    system: 'Linux',
    kernel: 'Linux aarch64',
    glibc: '2.36',
    pendingPackages: [],
    lacks: new Set(names.split(' ')),
    ...others,
  }) as MachineFacts;

test('Debian gets the packages of its role, and those of an interrupted run', () => {
  expect(missingPackages('a', lacking('etcd nft'), { etcd: true })).toEqual(['etcd-server']);
  expect(missingPackages('a', lacking('pivot_root'), { tasks: true })).toEqual(['util-linux-extra']);
  expect(missingPackages('a', lacking('etcd nft', { pendingPackages: ['procps'] }), { tasks: true })).toEqual([
    'procps',
    'nftables',
  ]);
});

test('another distribution is accepted when it lacks nothing', () => {
  expect(() => missingPackages('a', lacking('debian tar etcd'), { etcd: true })).toThrow(/- tar, .*\n {2}- etcd, /);
  expect(missingPackages('a', lacking('debian etcd'), {})).toEqual([]);
});

test('all that no package provides is named at once', () => {
  const facts = lacking('systemd', { glibc: '', kernel: 'Linux armv6l' });
  expect(() => missingPackages('a', facts, {})).toThrow(/armv6l\n.*glibc 2.28.*\n.*systemd/);
});

test('a server needs nft only to close its ports', () => {
  expect(missingPackages('a', lacking('nft'), { firewall: true })).toEqual(['nftables']);
  expect(missingPackages('a', lacking('nft'), { etcd: true })).toEqual([]);
});

test('programs need room on a file system that runs them', () => {
  const causes = (names: string, freeBytes: number) =>
    findDiskProblems('a', lacking(names, { freeBytes })).map(({ cause }) => cause);
  expect(causes('', 1e6)).toEqual([expect.stringContaining('a version needs')]);
  expect(causes('programs-directory', 1e10)).toEqual([expect.stringContaining('noexec')]);
  expect([...causes('', 1e10), ...causes('', Number.NaN)]).toEqual([]);
});
