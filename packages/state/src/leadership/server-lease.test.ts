import { beforeEach, expect, test } from '@jest/globals';
import { Deferred } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import type { EtcdClient } from '../engine/etcd/etcd-client.js';
import { ServerLease } from './server-lease.js';

let clock: SimClock;
let logger: RecordingLogger;
let calls: string[];
let renewals: { readonly untilMs: number; readonly ttl: Deferred<number | Promise<number>> }[];
let lease: ServerLease;
beforeEach(async () => {
  clock = new SimClock();
  logger = new RecordingLogger();
  calls = [];
  renewals = [];
  const client: Pick<EtcdClient, 'grantLease' | 'keepLeaseAlive' | 'revokeLease'> = {
    grantLease: async (ttl) => ({ id: 7n, ttl }),
    keepLeaseAlive: async (id, { timeoutMs = 0 } = {}) => {
      const ttl = new Deferred<number | Promise<number>>();
      renewals.push({ untilMs: clock.monotonic() + timeoutMs, ttl });
      return { id, ttl: await ttl.promise };
    },
    revokeLease: async (id) => void calls.push(`revoke ${id}`),
  };
  const onEnd = (): void => void calls.push('end');
  lease = new ServerLease(10, { client: client as EtcdClient, clock, logger, onEnd, onRenewed: () => undefined });
  await lease.obtain();
  lease.startRenewing();
  calls = [];
});

test('renewals do not wait for each other, and none outlasts a lease that etcd does not renew', async () => {
  await clock.advance(8_999);
  expect(lease.isValid).toBe(true);
  await clock.advance(1);
  expect([lease.isValid, lease.current, calls, clock.pending]).toEqual([false, undefined, ['end'], 0]);
  expect(renewals.map(({ untilMs }) => untilMs)).toEqual([9_000, 9_000, 9_000, 9_000]);
});

test('a lease lasts from when its latest answered renewal was sent, in whatever order the replies arrive', async () => {
  await clock.advance(8_000);
  renewals[2]?.ttl.resolve(10);
  renewals[1]?.ttl.resolve(10);
  await clock.advance(5_999);
  expect([lease.isValid, calls]).toEqual([true, []]);
  await clock.advance(1);
  expect([lease.isValid, calls]).toEqual([false, ['end']]);
});

test('a renewal that fails is logged, and the next one keeps the lease', async () => {
  renewals[0]?.ttl.resolve(Promise.reject(new Error('too many requests')));
  await clock.advance(2_500);
  renewals[1]?.ttl.resolve(10);
  await clock.advance(8_000);
  expect([lease.isValid, logger.messages('warn')]).toEqual([true, ['failed to renew the lease']]);
});

test('a renewal that etcd refuses ends the lease', async () => {
  renewals[0]?.ttl.resolve(0);
  await clock.advance(0);
  expect([lease.isValid, calls]).toEqual([false, ['end']]);
});

test('giving up a lease does not wait for a renewal, whose late reply does not bring it back', async () => {
  await lease.giveUp();
  renewals[0]?.ttl.resolve(10);
  await clock.advance(0);
  expect([lease.isValid, calls, clock.pending]).toEqual([false, ['end', 'revoke 7'], 0]);
  await lease.giveUp();
  expect(calls).toEqual(['end', 'revoke 7', 'end']);
});
