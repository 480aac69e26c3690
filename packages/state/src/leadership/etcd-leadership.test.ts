import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger, sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import type { EtcdClient } from '../engine/etcd/etcd-client.js';
import { etcdKeys } from '../engine/etcd/etcd-keys.js';
import type { WatchHandlers } from '../engine/etcd/etcd-watch.js';
import { EtcdLeadership } from './etcd-leadership.js';

/** Starts a server with a lease of 3 s, whose campaign succeeds. */
async function elect({ catchUpMs = 0, replyMs = 0 }) {
  const clock = new SimClock();
  const keys = etcdKeys('/test');
  const etcd = { canRead: true, revokedMs: [] as number[], watch: undefined as WatchHandlers | undefined };
  const value = Buffer.from(JSON.stringify({ id: 'a', rpcAddress: 'a:4647' }));
  const leader = { key: Buffer.from(keys.leader), value, lease: 7n, createRevision: 2, modRevision: 2 };
  const reply = <T>(message: T): Promise<T> => sleep(clock, replyMs).then(() => message);
  const client = {
    grantLease: (ttl: number) => reply({ id: 7n, ttl }),
    keepLeaseAlive: () => reply({ id: 7n, ttl: 3 }),
    revokeLease: async () => void etcd.revokedMs.push(clock.monotonic()),
    range: () => (etcd.canRead ? reply({ kvs: [] }) : Promise.reject(new Error('no read'))),
    txn: () => reply({ succeeded: true, responses: [{}, { range: { kvs: [leader] } }], header: { revision: 2 } }),
    watch: (_: unknown, handlers: WatchHandlers) => {
      etcd.watch = handlers;
      return () => undefined;
    },
    failBack: async () => false,
  } as unknown as EtcdClient;
  const catchUp = (): Promise<void> => sleep(clock, catchUpMs);
  const leadership = new EtcdLeadership(
    { serverId: 'a', rpcAddress: () => 'a:4647', leaseSeconds: 3 },
    { client, keys, clock, logger: silentLogger, metrics: noMetrics, isStateRead: () => true, catchUp },
  );
  await leadership.start();
  return { clock, etcd, leadership };
}

test('a server whose replies take longer than the pause between renewals becomes the leader, and stays it', async () => {
  const { clock, etcd, leadership } = await elect({ replyMs: 1_100, catchUpMs: 1_100 });
  await clock.advance(60_000);
  expect([leadership.isLeader, etcd.revokedMs]).toEqual([true, []]);
});

test('an elected server that cannot catch up releases the leader key before its lease would have expired', async () => {
  const { clock, etcd, leadership } = await elect({ catchUpMs: 10_000 });
  await clock.advance(10_000);
  expect([leadership.isLeader, etcd.revokedMs]).toEqual([false, [2_700]]);
});

test('a leader that cannot read loses its lease, although etcd would renew it', async () => {
  const { clock, etcd, leadership } = await elect({});
  await clock.advance(6_000);
  expect(leadership.isLeader).toBe(true);
  etcd.canRead = false;
  etcd.watch?.onEnd(new Error('the connection was closed'));
  await clock.advance(2_700);
  expect(leadership.isLeader).toBe(false);
});
