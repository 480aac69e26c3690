import { beforeEach, expect, jest, test } from '@jest/globals';
import type { Allocation, AllocationsQuery } from '@steppe/domain';
import { ALLOCATION_WIRE, DYNAMIC_VOLUME_WIRE, secretDigest } from '@steppe/domain/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine } from '@steppe/state';
import { ALLOCATIONS, HOST_VOLUMES, NODE_SECRETS } from '@steppe/state/internal';
import { SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { NodeVolumes } from '../volumes/node-volumes.js';
import { NodeAllocations } from './node-allocations.js';

const NODE = { id: 'node', secret: new Secret('secret') };
const WAIT = { maxWaitMs: 60_000, signal: new AbortController().signal };

let clock: SimClock;
let state: EngineStateStore;
beforeEach(async () => {
  clock = new SimClock();
  const deps = { engine: new MemoryEngine(), clock, logger: silentLogger, metrics: noMetrics };
  state = new EngineStateStore({ tables: BUILT_IN_TABLES }, deps);
  await state.start();
  await state.transact((tx) => tx.put(NODE_SECRETS, { nodeId: NODE.id, digest: secretDigest(NODE.secret) }));
});

async function place(id: string, changes: Partial<Allocation> = {}): Promise<number> {
  const fields = { id, nodeId: NODE.id, namespace: 'default', jobId: 'web', jobModifyIndex: 0, desiredStatus: 'run' };
  const { index } = await state.transact((tx) =>
    tx.put(ALLOCATIONS, { ...ALLOCATION_WIRE.empty, ...fields, ...changes }),
  );
  await nextIteration();
  return index;
}

const poll = (query: Omit<AllocationsQuery, 'maxWaitMs'>) =>
  new NodeAllocations({ state, clock, tokens: { sign: async () => [] } }).indexes(NODE, { ...WAIT, ...query });

test('a poll for allocations sleeps through status reports and the changes of other nodes', async () => {
  const minIndex = await place('a');
  const waits = jest.spyOn(state, 'waitBeyond');
  const answer = poll({ minIndex, count: 1 });
  await place('b', { nodeId: 'other' });
  await state.transact((tx) => tx.delete(ALLOCATIONS, 'b'));
  await place('a', { allocModifyIndex: minIndex, clientStatus: 'running' });
  const index = await place('a', { desiredStatus: 'stop' });
  expect(await answer).toEqual({ index, allocs: { a: index } });
  expect(waits).toHaveBeenCalledTimes(1);
});

test.each([
  ['with a count', { count: 1 }],
  ['without a count', {}],
])('a poll %s notices a deletion before and during the request', async (_, count) => {
  const minIndex = await place('a');
  const during = poll({ minIndex, ...count });
  const { index } = await state.transact((tx) => tx.delete(ALLOCATIONS, 'a'));
  expect(await during).toEqual({ index, allocs: {} });
  expect(await poll({ minIndex, ...count })).toEqual({ index, allocs: {} });
});

test('a poll for volumes sleeps through the changes of other nodes', async () => {
  const create = (id: string, nodeId: string) =>
    state.transact((tx) =>
      tx.put(HOST_VOLUMES, { ...DYNAMIC_VOLUME_WIRE.empty, id, name: id, nodeId, step: 'create', problem: '' }),
    );
  const { index: minIndex } = await create('a', NODE.id);
  const answer = new NodeVolumes({ state, clock }).list(NODE, { ...WAIT, minIndex });
  await create('b', 'other');
  await nextIteration();
  const { index } = await state.transact((tx) => tx.delete(HOST_VOLUMES, 'a'));
  expect(await answer).toEqual({ index, volumes: [] });
});

test('a poll for allocations that has a stamp also ends when a volume of its node changes', async () => {
  const create = (id: string, nodeId: string) =>
    state.transact((tx) =>
      tx.put(HOST_VOLUMES, { ...DYNAMIC_VOLUME_WIRE.empty, id, name: id, nodeId, step: 'create', problem: '' }),
    );
  const query = { minIndex: await place('a'), count: 1 };
  const { volumeStamp: none = '' } = await poll({ ...query, volumeStamp: '' });
  const waits = jest.spyOn(state, 'waitBeyond');
  const created = poll({ ...query, volumeStamp: none });
  await create('b', 'other');
  await nextIteration();
  await create('a', NODE.id);
  const { volumeStamp: one = '' } = await created;
  expect([one === none, waits.mock.calls.length]).toEqual([false, 1]);
  await state.transact((tx) => tx.delete(HOST_VOLUMES, 'a'));
  expect(await poll({ ...query, volumeStamp: one })).toMatchObject({ volumeStamp: none });
});

test('a poll that has woken up waits for its turn, and then answers for all commits so far', async () => {
  const turns: (() => void)[] = [];
  const awaitTurn = () => new Promise<void>((resolve) => turns.push(resolve));
  const allocations = new NodeAllocations({ state, clock, tokens: { sign: async () => [] }, awaitTurn });
  const answer = allocations.indexes(NODE, { ...WAIT, minIndex: await place('a'), count: 1 });
  await place('b');
  await place('c');
  turns[0]?.();
  expect(Object.keys((await answer).allocs)).toEqual(['a', 'b', 'c']);
});
