import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { HOST_VOLUMES } from '@steppe/state/internal';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { decodeVolume, HostVolumes } from './host-volumes.js';
import { NodeVolumes } from './node-volumes.js';
import { volumeProblem } from './volume-problems.js';

const NODE = { attributes: { 'plugins.host_volume.mkdir.version': '0.0.1' } };
/** The servers have accepted the volume, and the test has no agent that would create it. */
const ACCEPTED = 'its node did not respond';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1', NODE);
});
afterEach(() => region.stop());

const create = (changes: object = {}) =>
  new HostVolumes(region).create(decodeVolume({ Name: 'new', ...changes }), { signal: AbortSignal.abort() });

/** Stores volumes without any check, as 0.4.0 did. */
const store = (Namespace: string, count: number, changes: object = {}) =>
  region.state.transact((tx) => {
    for (let at = 0; at < count; at += 1) {
      const RequestedCapabilities = [{ AccessMode: 'single-node-multi-writer', AttachmentMode: 'file-system' }];
      const volume = decodeVolume({
        ID: region.random.uuid(),
        Name: `steppe-app${at}--data`,
        Namespace,
        NodeID: 'n1',
        RequestedCapabilities,
        ...changes,
      });
      tx.put(HOST_VOLUMES, { ...volume, step: 'keep', problem: '' });
    }
  });

test.each([
  ['Name', 1_024],
  ['HostPath', 4_096],
])('%s may have %i characters', (field, limit) => {
  const problemAt = (length: number) => volumeProblem(decodeVolume({ Name: 'a', [field]: 'x'.repeat(length) }));
  expect([problemAt(limit), problemAt(limit + 1)]).toEqual([
    undefined,
    expect.stringContaining(`longer than ${limit}`),
  ]);
});

test('a namespace has room for hundreds of volumes on each node', async () => {
  await store('default', 450);
  await expect(create()).rejects.toThrow(ACCEPTED);
  await store('default', 100);
  await expect(create()).rejects.toThrow('namespace "default" has no room for more volumes on node n1');
  await region.addNode('n2', NODE);
  await expect(create()).rejects.toThrow(ACCEPTED);
});

test('large settings use up that room, also in an update', async () => {
  const Parameters = { text: 'x'.repeat(60_000) };
  const ID = region.random.uuid();
  await expect(create({ Parameters: { text: 'x'.repeat(66_000) } })).rejects.toThrow('larger than 65536 bytes');
  await store('default', 22, { Parameters });
  await store('default', 1, { ID, Name: 'new' });
  await expect(create({ ID, Parameters })).rejects.toThrow('no room');
  await expect(create({ ID })).rejects.toThrow(ACCEPTED);
});

test('other namespaces reduce that room, but cannot use it up', async () => {
  for (const namespace of ['a', 'b']) await store(namespace, 100, { HostPath: 'x'.repeat(4_000) });
  await store('default', 100);
  await expect(create()).rejects.toThrow(ACCEPTED);
  await store('default', 50);
  await expect(create()).rejects.toThrow('no room');
});

test('a node gets a short form of a stored volume that is too large', async () => {
  const text = 'x'.repeat(100_000);
  await store('default', 1, { Name: text, Parameters: { text }, Constraints: [{ LTarget: text }] });
  const { volumes } = await new NodeVolumes(region).list(
    { id: 'n1', secret: NODE_SECRET },
    { minIndex: 0, maxWaitMs: 0, signal: AbortSignal.abort() },
  );
  expect(volumes.map((each) => JSON.stringify(each).length < 1_000)).toEqual([true]);
});
