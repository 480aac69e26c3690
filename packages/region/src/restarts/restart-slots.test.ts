import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation, NodeCredentials } from '@steppe/domain';
import { SERVICE_REGISTRATION_WIRE, SLOT_LEASE_MS, type SlotReply } from '@steppe/domain/internal';
import { ALLOCATIONS, RESTART_SLOTS, SERVICE_INSTANCES } from '@steppe/state/internal';
import { SeededRandom } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { RestartSlots } from './restart-slots.js';

const DEADLINE_MS = 120_000;
const UPDATE = { MaxParallel: 1, HealthyDeadline: DEADLINE_MS * 1e6 };

let region: RegionFixture;
let slots: RestartSlots;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  await region.addNode('n2');
  region.clock.setTicker(5_000, () => void Promise.allSettled([region.beat('n1'), region.beat('n2')]));
  slots = new RestartSlots(region);
  await slots.start();
});
afterEach(async () => {
  await slots.stop();
  await region.stop();
});

async function place(group: object = {}, job: { ID?: string; Type?: string } = {}) {
  await region.run(job, { Count: 3, Update: UPDATE, ...group });
  await region.settle();
  await region.passAll(job.ID);
  return region.live(job.ID) as [Allocation, Allocation, Allocation];
}

const nodeOf = ({ nodeId }: Allocation): NodeCredentials => ({ id: nodeId, secret: NODE_SECRET });
const acquire = (allocation: Allocation): Promise<SlotReply> => slots.acquire(nodeOf(allocation), allocation.id);
const status = async (allocation: Allocation): Promise<string> => (await acquire(allocation)).status;
const release = (allocation: Allocation): Promise<void> => slots.release(nodeOf(allocation), allocation.id);
const holders = (): readonly string[] =>
  region.state
    .snapshot()
    .rows(RESTART_SLOTS)
    .map(({ allocId }) => allocId);

async function renewFor(allocation: Allocation, ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += 5_000) {
    slots.renew(nodeOf(allocation), allocation.id);
    await region.settle(5_000);
  }
}

test('grants the slot of a group in the order of asking, and other jobs have their own', async () => {
  const [a, b, c] = await place();
  const [other] = await place({}, { ID: 'other' });
  expect([await status(a), await status(a), await status(other)]).toEqual(['granted', 'granted', 'granted']);
  expect(await acquire(b)).toEqual({ status: 'queued', retryMs: 500, holder: { allocId: a.id, hasFailed: false } });
  expect(await acquire(c)).toMatchObject({ status: 'queued', retryMs: 1_000 });
  await release(a);
  expect([await status(c), await status(a), await status(b)]).toEqual(['queued', 'queued', 'granted']);
});

test('grants max_parallel slots to requests that arrive together', async () => {
  const all = await place({ Count: 5, Update: { ...UPDATE, MaxParallel: 2 } });
  const statuses = await Promise.all(all.map(status));
  expect(statuses).toEqual(['granted', 'granted', 'queued', 'queued', 'queued']);
});

test('the allocations of a system job share their slots across nodes', async () => {
  const [a, b] = await place({ Count: 1 }, { Type: 'system' });
  expect([await status(a), await status(b)]).toEqual(['granted', 'queued']);
});

test('an allocation that stops polling loses its place', async () => {
  const [a, b, c] = await place();
  for (const each of [a, b]) await acquire(each);
  await release(a);
  expect(await status(c)).toBe('queued');
  await region.settle(5_000);
  expect(await status(c)).toBe('granted');
});

test('a node acts only for its own allocations', async () => {
  const [a] = await place();
  await acquire(a);
  const other = { id: a.nodeId === 'n1' ? 'n2' : 'n1', secret: NODE_SECRET };
  const refused = { code: 'RESTART_SLOT_REFUSED' };
  await expect(slots.acquire(other, a.id)).rejects.toMatchObject(refused);
  await expect(slots.release(other, a.id)).rejects.toMatchObject(refused);
  expect(() => slots.renew(other, a.id)).toThrow('not on this node');
  await expect(slots.release({ id: a.nodeId, secret: new Secret('wrong') }, a.id)).rejects.toMatchObject({
    code: 'NODE_SECRET_MISMATCH',
  });
  expect(holders()).toEqual([a.id]);
});

test('a slot outlasts its deadline, but not its lease', async () => {
  const [a, b] = await place();
  const reply = await acquire(a);
  await renewFor(a, 2 * DEADLINE_MS);
  expect([await status(b), reply]).toMatchObject(['queued', { isUntilHealthy: true }]);
  await region.settle(SLOT_LEASE_MS);
  expect(await status(b)).toBe('granted');
});

test('a failed allocation keeps its slot until a replacement keeps running', async () => {
  const [a, b] = await place();
  await acquire(a);
  await region.report(a, 'failed');
  await region.settle(2 * DEADLINE_MS);
  expect(await status(b)).toBe('queued');
  await region.startAll();
  await region.settle(20_000);
  expect(await status(b)).toBe('granted');
});

test('a stopped allocation loses its slot, and gets no other', async () => {
  const [a, b] = await place();
  await acquire(a);
  await region.state.transact((tx) => tx.put(ALLOCATIONS, { ...a, desiredStatus: 'stop' }));
  await region.settle();
  expect([await status(a), await status(b)]).toEqual(['queued', 'granted']);
});

test('a failed allocation keeps its slot until its replacement is healthy', async () => {
  const [a, b] = await place();
  await acquire(a);
  await region.report(a, 'failed');
  await region.settle(2 * SLOT_LEASE_MS);
  await region.startAll();
  await region.settle();
  expect(await acquire(b)).toMatchObject({ status: 'queued', holder: { allocId: a.id, hasFailed: true } });
  await region.passAll();
  await region.settle();
  expect(await status(b)).toBe('granted');
});

test('a new leader knows the slots, and gives each another lease', async () => {
  const [a, b] = await place();
  await acquire(a);
  await slots.stop();
  region.lead(false);
  await expect(acquire(b)).rejects.toMatchObject({ code: 'NO_LEADER' });
  await region.settle(SLOT_LEASE_MS);
  slots = new RestartSlots(region);
  await slots.start();
  region.lead(true);
  await region.settle(SLOT_LEASE_MS - 1_000);
  expect(await status(b)).toBe('queued');
  await region.settle(3_000);
  expect(await status(b)).toBe('granted');
});

test.each([1, 2, 3, 4, 5])('with seed %i, all allocations restart and never too many at once', async (seed) => {
  const random = new SeededRandom(seed);
  const limit = 1 + (seed % 3);
  const all = await place({ Count: 8, Update: { ...UPDATE, MaxParallel: limit } });
  const waiting = new Map(all.map((each) => [each, 0]));
  const restarting = new Set<Allocation>();
  let most = 0;
  for (let nowMs = 0; nowMs < 100_000 && waiting.size > 0; nowMs += 250) {
    for (const [each, dueMs] of waiting) {
      if (dueMs > nowMs) continue;
      const reply = await acquire(each);
      if (reply.status === 'queued') waiting.set(each, nowMs + reply.retryMs + random.next() * 1_000);
      else if (waiting.delete(each)) restarting.add(each);
    }
    most = Math.max(most, restarting.size);
    for (const each of restarting) {
      slots.renew(nodeOf(each), each.id);
      if (random.next() < 0.15 && restarting.delete(each)) await release(each);
    }
    if (random.next() < 0.05) for (const isLeader of [false, true]) region.lead(isLeader);
    await region.settle(250);
  }
  expect([waiting.size, most]).toEqual([0, limit]);
});

test.each([
  ['warning', 'passing', 'granted'],
  ['warning', 'warning', 'queued'],
  ['warning', 'critical', 'queued'],
  ['critical', 'warning', 'granted'],
] as const)('an instance of an app that is %s, beside one that is %s, is %s', async (own, other, expected) => {
  const [a, b] = await place({ Meta: { steppe_restart_unhealthy: 'true' } });
  await region.state.transact((tx) => {
    for (const [{ id, namespace, jobId, nodeId }, health] of [
      [a, own],
      [b, other],
    ] as const)
      tx.put(SERVICE_INSTANCES, {
        ...SERVICE_REGISTRATION_WIRE.empty,
        id,
        allocId: id,
        namespace,
        jobId,
        nodeId,
        health,
        isDeleted: false,
      });
  });
  expect(await status(a)).toBe(expected);
});
