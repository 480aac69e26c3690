import { expect, test } from '@jest/globals';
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

test('the only server on etcd is not told to transfer its leadership', () => {
  expect(() => prepare(true, 1, undefined)).toThrow('would lose its leadership; add servers first');
  expect(() => prepare(true, 1, 0)).toThrow('would lose its leadership; add servers first');
});

test('a server without etcd may pause unless nodes would stop tasks for it', async () => {
  const region = new RegionFixture();
  await region.start();
  try {
    const guard = serverPauseGuard({ leadership: region.leadership, state: region.state, countOthers: () => 0 });
    await region.addNode('n1');
    await region.run({}, { Disconnect: { StopOnClientAfter: 60e9 } });
    await region.settle();
    expect(() => guard.prepare(20_000)).not.toThrow();
    expect(() => guard.prepare(40_000)).toThrow('would be stopped by its stop_on_client_after of 1m0s');
  } finally {
    await region.stop();
  }
});
