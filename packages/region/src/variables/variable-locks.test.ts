import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Leadership } from '@steppe/state';
import { VARIABLES } from '@steppe/state/internal';
import { StallingClock } from '@steppe/testing';
import { RegionFixture } from '../testing/region-fixture.js';
import { readVariable } from './change-variable.js';
import { VariableLocks } from './variable-locks.js';
import { Variables } from './variables.js';

const KEY = { namespace: 'default', path: 'a' };
const TTL = 10_000;
const DELAY = 5_000;

let region: RegionFixture;
let locks: VariableLocks;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.keys.rotate();
  locks = new VariableLocks(region);
  await locks.start();
});
afterEach(async () => {
  await locks.stop();
  await region.stop();
});

const acquire = (items: Readonly<Record<string, string>> = {}, id = '') =>
  locks.acquire({ ...KEY, items, lock: { id, ttlMs: TTL, delayMs: DELAY } });
const locked = async (items: Readonly<Record<string, string>> = {}): Promise<string> => {
  const outcome = await acquire(items);
  if (outcome.kind !== 'done') throw new Error('it was not locked');
  return outcome.value.lock?.id ?? '';
};
const current = () => {
  const snapshot = region.state.snapshot();
  const row = snapshot.get(VARIABLES, 'default/a');
  return row === undefined ? undefined : readVariable(snapshot, row);
};
const put = (lockId: string) =>
  new Variables(region).put({ ...KEY, items: { k: lockId } }, { checkIndex: undefined, lockId });

test('only the holder of a lock can change the variable until it releases the lock', async () => {
  const id = await locked({ k: 'v' });
  expect(current()).toMatchObject({ items: { k: 'v' }, lock: { id, ttlMs: TTL, delayMs: DELAY } });
  expect(await acquire()).toEqual({ kind: 'locked' });
  expect(await put('')).toEqual({ kind: 'locked' });
  expect(await new Variables(region).delete(KEY, { checkIndex: undefined, lockId: '' })).toEqual({ kind: 'locked' });
  expect(await put(id)).toMatchObject({ kind: 'done', value: { items: { k: id }, lock: { id } } });
  expect(await locks.release(KEY, 'other')).toEqual({ kind: 'locked' });
  expect(await locks.release(KEY, id)).toMatchObject({ kind: 'done' });
  expect(current()).toMatchObject({ items: { k: id }, lock: undefined });
  // A holder that has lost its lock notices it.
  expect(await put(id)).toEqual({ kind: 'locked' });
  // If no items are given, the existing ones are kept.
  expect(await locked()).not.toBe(id);
  expect(current()?.items).toEqual({ k: id });
});

test('a lock that is not renewed ends after two TTLs, and the variable can be locked again after the delay', async () => {
  const id = await locked({ k: 'v' });
  await region.settle(2 * TTL - 1_000);
  expect(locks.renew(KEY, id)).toMatchObject({ path: 'a', lock: { id } });
  await region.settle(2 * TTL - 1_000);
  expect(current()?.lock?.id).toBe(id);
  await region.settle(2_000);
  expect(current()).toMatchObject({ items: { k: 'v' }, lock: undefined });
  expect(() => locks.renew(KEY, id)).toThrow("variable doesn't hold a lock");
  expect(await acquire()).toEqual({ kind: 'locked' });
  expect(await put('')).toMatchObject({ kind: 'done' });
  await region.settle(DELAY);
  expect(await acquire()).toMatchObject({ kind: 'done' });
});

test('a new leader gives a lock two more TTLs, and keeps the delay of one that has ended', async () => {
  const id = await locked();
  await region.settle(2 * TTL - 1_000);
  await locks.stop();
  const next = new VariableLocks(region);
  await next.start();
  await region.settle(2 * TTL - 1_000);
  expect(current()?.lock?.id).toBe(id);
  await region.settle(3_000);
  expect(current()?.lock).toBeUndefined();
  await next.stop();
  locks = new VariableLocks(region);
  await locks.start();
  expect(await acquire()).toEqual({ kind: 'locked' });
});

test('a renewal is refused as soon as the lease is over, before its end has been written', async () => {
  await region.settle(500);
  const id = await locked();
  await region.settle(2 * TTL);
  expect(current()?.lock?.id).toBe(id);
  expect(() => locks.renew(KEY, id)).toThrow("variable doesn't hold a lock");
});

test('a server that leads again does not count from the renewals of its earlier term', async () => {
  const leadership = {
    isLeader: true,
    term: 1,
    leader: () => undefined,
    peers: () => [],
    onDidChange: () => () => undefined,
  };
  await locks.stop();
  const { state, clock, random, logger } = region;
  locks = new VariableLocks({ state, leadership, clock, random, logger });
  await locks.start();
  const id = await locked();
  await region.settle(2 * TTL - 1_000);
  leadership.term = 3;
  await region.settle(2 * TTL - 1_000);
  expect(current()?.lock?.id).toBe(id);
});

test('a server that does not lead ends no locks, and renews none', async () => {
  const id = await locked();
  const leadership: Leadership = {
    isLeader: false,
    term: 1,
    leader: () => undefined,
    peers: () => [],
    onDidChange: () => () => undefined,
  };
  await locks.stop();
  const { state, clock, random, logger } = region;
  locks = new VariableLocks({ state, leadership, clock, random, logger });
  await locks.start();
  await region.settle(5 * TTL);
  expect(current()?.lock?.id).toBe(id);
  expect(() => locks.renew(KEY, id)).toThrow('No cluster leader');
});

describe('refuses', () => {
  test.each([
    [{ id: '', ttlMs: 9_999, delayMs: 0 }, 'TTL must be between 10 seconds and 24 hours'],
    [{ id: '', ttlMs: 86_400_001, delayMs: 0 }, 'TTL must be between 10 seconds and 24 hours'],
    [{ id: '', ttlMs: 0, delayMs: -1 }, 'Lock delay and TTL must be positive'],
  ])('the lock %j', async (lock, message) => {
    await expect(locks.acquire({ ...KEY, items: {}, lock })).rejects.toMatchObject({
      code: 'VARIABLE_REFUSED',
      message,
    });
  });

  test('to renew or release what is not locked', async () => {
    expect(() => locks.renew(KEY, 'x')).toThrow("variable doesn't exist");
    expect(() => locks.renew(KEY, '')).toThrow('missing lock ID');
    await put('');
    await expect(locks.release(KEY, 'x')).rejects.toThrow("variable doesn't hold a lock");
    await locked();
    expect(() => locks.renew(KEY, 'x')).toThrow('attempting to modify locked variable');
  });
});

test('a lock does not expire while the leader is stalled', async () => {
  await locks.stop();
  const clock = new StallingClock();
  const { state, leadership, random, logger } = region;
  locks = new VariableLocks({ state, leadership, clock, random, logger });
  await locks.start();
  const id = await locked();
  await clock.stall(10 * TTL);
  await clock.advance(TTL);
  expect(locks.renew(KEY, id)).toMatchObject(KEY);
});
