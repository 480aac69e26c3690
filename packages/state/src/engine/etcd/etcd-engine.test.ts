import { expect, jest, test } from '@jest/globals';
import { sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { runtime } from '../../testing/etcd-engines.js';
import type { EtcdClient } from './etcd-client.js';
import { EtcdEngine } from './etcd-engine.js';
import { etcdKeys } from './etcd-keys.js';

test.each([
  ['a leader with the only member', 6, true, true],
  ['a leader with several members', 60, true, false],
  ['a server that does not lead', 60, false, true],
])('%s looks for missed commits %i times a minute', async (_name, reads, isLeader, isAlone) => {
  const clock = new SimClock();
  const reply = { header: { clusterId: 1n, revision: 1 }, kvs: [], responses: [], succeeded: true };
  const range = jest.fn(async () => reply);
  const client = { isAlone, range, txn: async () => reply, watch: () => jest.fn(), failBack: async () => false };
  const engine = new EtcdEngine({
    ...runtime,
    clock,
    client: client as unknown as EtcdClient,
    keys: etcdKeys('/test/'),
    fence: () => (isLeader ? { key: 'leader', createRevision: 1 } : undefined),
    hasLeader: () => true,
    onDeposed: jest.fn(),
    space: { checkMs: 3_600_000 },
  });
  await engine.open({ reset: jest.fn(), commit: jest.fn() });
  range.mockClear();
  await clock.advance(60_000);
  expect([range.mock.calls.length, engine.ageMs]).toEqual([reads, 0]);
});

test('catching up does not time out while a large state is decoded', async () => {
  const clock = new SimClock();
  const reply = async () => ({ header: { clusterId: 1n, revision: 1 }, kvs: [], responses: [], succeeded: true });
  const client = { range: reply, txn: reply, watch: () => jest.fn(), failBack: async () => false };
  const engine = new EtcdEngine({
    ...runtime,
    clock,
    client: client as unknown as EtcdClient,
    keys: etcdKeys('/test/'),
    fence: () => undefined,
    hasLeader: () => true,
    onDeposed: jest.fn(),
  });
  const opened = engine.open({ reset: jest.fn(), commit: jest.fn(), prepare: () => sleep(clock, 20_000) });
  await Promise.all([opened, engine.catchUp(), clock.advance(30_000)]);
  expect(engine.isLoaded).toBe(true);
});
