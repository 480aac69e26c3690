import { beforeEach, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import type { EtcdClient } from '../engine/etcd/etcd-client.js';
import { ServerLease, type Lease } from './server-lease.js';

let clock: SimClock;
let calls: string[];
/** Replies to renewals; they wait for it. */
let renewed: Promise<{ readonly id: bigint; readonly ttl: number }>;
let lease: ServerLease;
beforeEach(async () => {
  clock = new SimClock();
  calls = [];
  renewed = new Promise(() => undefined);
  const client: Pick<EtcdClient, 'grantLease' | 'keepLeaseAlive' | 'revokeLease'> = {
    grantLease: async (ttl) => ({ id: 7n, ttl }),
    keepLeaseAlive: () => renewed,
    revokeLease: async (id) => void calls.push(`revoke ${id}`),
  };
  lease = new ServerLease(10, { client: client as EtcdClient, clock, onEnd: () => void calls.push('end') });
  await lease.obtain();
  calls = [];
});

test('a lease ends here before it ends in etcd, unless it is renewed', async () => {
  await clock.advance(8_999);
  expect(lease.isValid).toBe(true);
  renewed = Promise.resolve({ id: 7n, ttl: 10 });
  await lease.renew(lease.current as Lease);
  await clock.advance(8_999);
  expect([lease.isValid, calls]).toEqual([true, []]);
  await clock.advance(1);
  expect([lease.isValid, lease.current, calls]).toEqual([false, undefined, ['end']]);
});

test('a renewal that etcd refuses ends the lease', async () => {
  renewed = Promise.resolve({ id: 7n, ttl: 0 });
  await expect(lease.renew(lease.current as Lease)).rejects.toThrow('the lease has expired');
  expect([lease.isValid, calls]).toEqual([false, ['end']]);
});

test('giving up a lease does not wait for a renewal that etcd does not answer', async () => {
  const renewal = lease.renew(lease.current as Lease);
  await Promise.all([lease.giveUp(), expect(renewal).rejects.toThrow('the lease was released')]);
  expect(calls).toEqual(['end', 'revoke 7']);
  await lease.giveUp();
  expect(calls).toEqual(['end', 'revoke 7', 'end']);
});
