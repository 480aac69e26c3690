import { afterEach, expect, test } from '@jest/globals';
import { RegionFixture } from '@steppe/region/testing';
import type { StateStore } from '@steppe/state';
import { serverPauseGuard } from './server-pause-guard.js';

function prepare(isLeader: boolean, servers: number, others: number | undefined): void {
  const leadership = { isLeader, peers: () => Array.from({ length: servers }, () => '') };
  const state = { engine: 'etcd' } as StateStore;
  void serverPauseGuard({ leadership, state, countOthers: () => others }).prepare(5_000);
}

test('a leader that holds a lease must not pause', () => {
  expect(() => prepare(true, 3, 2)).toThrow(
    'would lose its leadership; run "steppe operator raft transfer-leadership"',
  );
});

test('a follower may pause if the others keep the quorum', () => {
  expect(() => prepare(false, 3, 2)).not.toThrow();
  expect(() => prepare(false, 2, undefined)).not.toThrow();
  expect(() => prepare(false, 3, 1)).toThrow('no quorum without it');
  expect(() => prepare(false, 4, 2)).toThrow('no quorum without it');
});

const region = new RegionFixture();
afterEach(() => region.stop());
