import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ALLOC_TOMBSTONES, REGION_IDENTITY } from '@steppe/state/internal';
import { requireEpoch, stampFor } from '../backups/region-identity.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { MAX_TOMBSTONES, putTombstone, tombstonesOf } from './alloc-tombstones.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  const terms = [
    { id: 'a', start: 1 },
    { id: 'b', start: 3 },
  ];
  await region.state.transact((tx) => tx.put(REGION_IDENTITY, { id: 'r', epoch: 'e', legacyIndex: 0, terms }));
});
afterEach(() => region.stop());

const snapshot = () => region.state.snapshot();
const put = async (nodeId: string, ...ids: string[]) =>
  (await region.state.transact((tx) => ids.map((id) => putTombstone(tx, id, nodeId)))).index;

test('a node gets the tombstones that it has not seen', async () => {
  const seen = await put('n1', 'old');
  await put('n1', 'new');
  await put('n10', 'other');
  expect(tombstonesOf(snapshot(), 'n1', seen)).toEqual(['new']);
  expect(tombstonesOf(snapshot(), 'n1', 0)).toEqual(['old', 'new']);
});

test('the oldest tombstone is displaced, and its absence then proves nothing', async () => {
  const deleted = await put('n1', 'old');
  for (let n = 0; n < MAX_TOMBSTONES; n += 500) await put('n2', ...Array.from({ length: 500 }, (_, i) => `${n + i}`));
  expect([snapshot().count(ALLOC_TOMBSTONES), tombstonesOf(snapshot(), 'n1', 0)]).toEqual([MAX_TOMBSTONES, []]);
  expect(stampFor(snapshot(), 'n1').region?.history?.tombstonesSince).toBeGreaterThan(deleted);
});

test('a read is refused if its caller has seen a commit of another fork', () => {
  for (const position of ['', 'a.2', 'b.99']) requireEpoch(snapshot(), 'e', position);
  for (const position of ['a.3', 'c.1', 'b']) expect(() => requireEpoch(snapshot(), 'e', position)).toThrow('mismatch');
});
