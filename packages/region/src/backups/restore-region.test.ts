import { afterEach, expect, test } from '@jest/globals';
import { saveState } from '@steppe/state';
import { NODES, REGION_IDENTITY, REGION_IDENTITY_KEY } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { RegionFixture } from '../testing/region-fixture.js';
import { restoreRegion } from './restore-region.js';

const NODE = { id: 'a', secret: new Secret('node-secret') };

const regions: RegionFixture[] = [];
afterEach(async () => {
  for (const region of regions.splice(0)) await region.stop();
});

/** @param skips - random numbers to skip, because all fixtures have the same seed */
async function startRegion(skips = 0) {
  const region = new RegionFixture();
  regions.push(region);
  for (let n = 0; n < skips; n += 1) region.random.next();
  await region.start();
  return region;
}

async function save({ state }: RegionFixture) {
  const out = new PassThrough();
  const [bytes] = await Promise.all([buffer(out), saveState(state, out)]);
  return (region: RegionFixture) => restoreRegion(Readable.from([bytes]), region);
}

test('a restore keeps the id of the snapshot and starts a new epoch each time', async () => {
  const [first, second] = [await startRegion(), await startRegion(99)];
  const { region: original } = await first.register('a');
  const restore = await save(first);
  const { region: empty } = await second.register('a');
  await restore(second);
  const { region: once } = await second.beat('a');
  await restore(second);
  const { region: twice } = await second.beat('a');
  expect(empty?.id).not.toBe(original?.id);
  expect([once?.id, twice?.id, once?.isLegacyMember]).toEqual([original?.id, original?.id, undefined]);
  expect(new Set([original, empty, once, twice].map((stamp) => stamp?.epoch)).size).toBe(4);
});

test('a snapshot without an identity vouches only for the nodes that it contains', async () => {
  const [first, second] = [await startRegion(), await startRegion(99)];
  await first.addNode('a');
  await first.state.transact((tx) => tx.delete(REGION_IDENTITY, REGION_IDENTITY_KEY));
  await (await save(first))(second);
  const replies = [await second.register('a'), await second.register('b')];
  expect(replies.map(({ region }) => region?.isLegacyMember)).toEqual([true, undefined]);
});

test.each([
  ['a', true],
  ['b', false],
])('a snapshot without an identity, with node a, keeps the id of a region with node %s: %j', async (node, isKept) => {
  const [first, second] = [await startRegion(), await startRegion(99)];
  await first.addNode('a');
  await first.state.transact((tx) => tx.delete(REGION_IDENTITY, REGION_IDENTITY_KEY));
  const { region: before } = await second.register(node);
  await (await save(first))(second);
  expect((await second.register('c')).region?.id === before?.id).toBe(isKept);
});

test('a region that an earlier version has written gets its identity with the next heartbeat', async () => {
  const region = await startRegion();
  await region.addNode('a');
  await region.state.transact((tx) => tx.delete(REGION_IDENTITY, REGION_IDENTITY_KEY));
  expect((await region.beat('a')).region?.id).toHaveLength(36);
});

test('a restore wakes nodes and readers of single rows, and refuses reports of the earlier epoch', async () => {
  const region = await startRegion();
  const epoch = (await region.register('a')).region?.epoch ?? '';
  const restore = await save(region);
  await region.beat('a');
  const { signal } = new AbortController();
  const poll = region.assigned.indexes(NODE, { minIndex: 1, maxWaitMs: 300_000, count: 0, epoch, signal });
  const read = region.state.waitBeyond({ table: NODES, key: 'a' }, region.state.index, { timeoutMs: 300_000 });
  await restore(region);
  expect([(await poll).region?.epoch === epoch, await read]).toEqual([false, true]);
  const report = { id: 'x', clientStatus: 'complete', clientDescription: '', taskStates: {} } as const;
  expect(() => region.reports.report(NODE, [report], epoch)).toThrow('epoch mismatch');
});

test('a node that has seen a higher index is answered at once', async () => {
  const region = await startRegion();
  const epoch = (await region.register('a')).region?.epoch ?? '';
  const query = { minIndex: 500, maxWaitMs: 300_000, epoch, signal: new AbortController().signal };
  expect((await region.assigned.indexes(NODE, query)).region).toMatchObject({ epoch, index: 1 });
});

test('a restored node that no longer exists goes down', async () => {
  const [first, second] = [await startRegion(), await startRegion(99)];
  await first.addNode('a');
  await (await save(first))(second);
  await second.settle(301_000);
  expect(second.node('a')?.status).toBe('down');
});

test('a node that is not ready has its reason in its status and in one event', async () => {
  const region = await startRegion();
  await region.addNode('a');
  for (let n = 0; n < 2; n += 1) await region.nodes.updateStatus('a', NODE.secret, 'initializing', 'waiting');
  expect(region.node('a')).toMatchObject({
    status: 'initializing',
    statusDescription: 'waiting',
    events: [{ message: 'Node registered' }, { message: 'waiting' }],
  });
  await region.beat('a');
  expect(region.node('a')).toMatchObject({ status: 'ready', statusDescription: '' });
});
