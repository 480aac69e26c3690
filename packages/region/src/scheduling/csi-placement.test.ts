import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import { CSI_VOLUMES, type CsiVolumeRow } from '@steppe/state/internal';
import { csiVolumeOf, runningPlugin, usingVolume, withCsiPlugin } from '../testing/csi-rows.js';
import { InProcessThread } from '../testing/in-process-thread.js';
import { RegionFixture } from '../testing/region-fixture.js';

const SHARED = { AccessMode: 'multi-node-multi-writer' };

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture({ threads: () => new InProcessThread() });
  await region.start();
});
afterEach(() => region.stop());

async function putVolume(id = 'data', changes: Partial<CsiVolumeRow> = {}): Promise<void> {
  await region.state.transact((tx) => tx.put(CSI_VOLUMES, csiVolumeOf(id, changes)));
  await region.settle();
}

async function addNode(id: string, plugin: Parameters<typeof withCsiPlugin>[0] = {}): Promise<void> {
  await region.addNode(id, { ...withCsiPlugin(plugin), nodeClass: id });
  await region.settle();
}

async function run(job: object = {}, group: object = usingVolume()): Promise<void> {
  await region.run(job, { Update: { MaxParallel: 0 }, ...group });
  await region.settle();
}

const on = (id: string) => ({ Constraints: [{ LTarget: '${node.class}', Operand: '=', RTarget: id }] });
const nodesOf = (id = 'web'): readonly string[] =>
  region
    .live(id)
    .map(({ nodeId }) => nodeId)
    .toSorted();
const failure = () =>
  region
    .evaluations()
    .filter(({ jobId, status }) => jobId === 'web' && status === 'blocked')
    .toSorted((a, b) => b.modifyIndex - a.modifyIndex)[0]?.failedTgAllocs['front'];
const reasons = (): readonly string[] => Object.keys(failure()?.constraintFiltered ?? {});
const cause = (): string | undefined => failure()?.causes?.[0]?.message;

describe.each(['service', 'batch', 'system', 'sysbatch'])('a %s job', (Type) => {
  test('names each obstacle in turn, and is placed when the last is gone', async () => {
    await region.addNode('n1');
    await putVolume('data', { namespace: 'other' });
    await run({ Type });
    expect(reasons()).toEqual(['missing CSI Volume data']);
    await putVolume('data', { isDeleting: true });
    expect(reasons()).toEqual(['CSI volume data is being deleted']);
    await putVolume('data', { topologies: [{ zone: 'a', rack: '1' }, { zone: 'b' }] });
    expect(reasons()).toEqual(['CSI plugin disks is missing from client n1']);
    await addNode('n1', { healthy: false });
    expect(reasons()).toEqual(['CSI plugin disks is unhealthy on client n1']);
    await addNode('n1', { topology: { zone: 'a', rack: '2' } });
    expect(reasons()).toEqual(['did not meet topology requirement']);
    expect(cause()).toBe('CSI volume "data" is accessible only from "zone=a,rack=1", "zone=b", which excludes 1 node');
    await addNode('n1', { topology: { zone: 'b', rack: '2' } });
    expect(region.live()).toMatchObject([{ csiClaims: [{ volumeId: 'data', readOnly: false }] }]);
  });

  test('gets a volume when its writer on a node of another class stops', async () => {
    for (const id of ['n1', 'n2']) await addNode(id);
    await putVolume();
    await run({ ID: 'first', ...on('n1') });
    await run({ Type, ...on('n2') });
    expect(reasons()).toContain('CSI volume data has exhausted its available writer claims');
    await run({ ID: 'first', Stop: true });
    expect(nodesOf()).toEqual(['n2']);
  });
});

test('a new leader notices a volume that was created just before', async () => {
  await addNode('n1');
  await run();
  region.lead(false);
  await putVolume();
  region.lead(true);
  await region.settle(5_000);
  expect(nodesOf()).toEqual(['n1']);
});

test('per_alloc places the indexes that have a volume, up to the limit of the plugin', async () => {
  await addNode('n1', { maxVolumes: 2 });
  await putVolume('data[1]');
  await run({}, { Count: 3, ...usingVolume({ PerAlloc: true }) });
  expect(reasons()).toEqual(['missing CSI Volume data[0]']);
  for (const id of ['data[0]', 'data[2]']) await putVolume(id);
  expect(nodesOf()).toHaveLength(2);
  expect(reasons()).toEqual(['CSI plugin disks has the maximum number of volumes on client n1']);
  await run({ ID: 'backup' }, usingVolume({ Source: 'data[1]', ReadOnly: true }));
  expect(nodesOf('backup')).toEqual(['n1']);
});

test('the reasons name only a few nodes', async () => {
  for (let at = 0; at < 15; at += 1) await region.addNode(`n${at}`);
  await putVolume();
  await run();
  expect(failure()?.constraintFiltered['CSI plugin disks is missing from other clients']).toBe(5);
  expect(cause()).toBe('Node plugin "disks" of CSI volume "data" does not run on 15 nodes');
});

describe('with a volume and two nodes', () => {
  beforeEach(async () => {
    for (const id of ['n1', 'n2']) await addNode(id);
    await putVolume();
  });

  test('single-node readers stay on one node', async () => {
    const reading = usingVolume({ AccessMode: 'single-node-reader-only', ReadOnly: true });
    await run({ ID: 'first', ...on('n2') }, reading);
    await run({ Type: 'system' }, reading);
    expect([nodesOf(), reasons()]).toEqual([['n2'], ['CSI volume data is in use on another node']]);
  });

  test('a node has a volume in only one mode', async () => {
    await run({ ID: 'first', ...on('n2') }, usingVolume({ ...SHARED, AttachmentMode: 'block-device' }));
    await run({ Type: 'system' }, usingVolume(SHARED));
    expect([nodesOf(), reasons()]).toEqual([['n1'], ['CSI volume data is in use in another mode']]);
  });

  test('a system job follows its plugin to other nodes, and does not miss those without it', async () => {
    await region.addNode('n2', { ...withCsiPlugin(), csiNodePlugins: {}, nodeClass: 'n2' });
    await run({ Type: 'system' }, usingVolume(SHARED));
    expect([nodesOf(), reasons()]).toEqual([['n1'], []]);
    await addNode('n2');
    expect(nodesOf()).toEqual(['n1', 'n2']);
  });

  test.each(['service', 'system'])('a %s job is updated in place without its plugin', async (Type) => {
    await run({ Type, ...on('n1') });
    const [{ id, csiClaims }] = region.live() as [Allocation];
    await region.addNode('n1', { nodeClass: 'n1' });
    expect(region.node('n1')?.csiNodePlugins).toBeUndefined();
    await run({ Type, ...on('n1'), Priority: 60 });
    expect(region.live()).toMatchObject([{ id, csiClaims, jobModifyIndex: region.job()?.jobModifyIndex }]);
  });

  test('a new version takes over the claim, which the API does not show', async () => {
    await run(on('n1'));
    await run(on('n2'));
    expect(nodesOf()).toEqual(['n2']);
    expect(ALLOCATION_WIRE.encode(region.live()[0] as Allocation)).not.toHaveProperty('CSIClaims');
  });

  test('a canary waits, and the cause says what to change', async () => {
    const group = { ...usingVolume(), Update: { MaxParallel: 1, Canary: 1 } };
    await run({}, group);
    await region.passAll();
    await run({ Meta: { version: '2' } }, group);
    expect(cause()).toContain('A canary cannot share the volume');
    await run({ Meta: { version: '2' } }, { ...group, Update: { MaxParallel: 1, Canary: 0 } });
    expect(region.live()).toMatchObject([{ jobModifyIndex: region.job()?.jobModifyIndex }]);
  });
});

test('a disconnected writer keeps its volume until it is lost', async () => {
  // The clock of a thread stands still.
  await region.stop();
  region = new RegionFixture();
  await region.start();
  for (const id of ['n1', 'n2']) await addNode(id);
  await putVolume();
  const ReschedulePolicy = { Unlimited: true, Delay: 5e9, DelayFunction: 'constant' };
  await run({}, { ...usingVolume(), Disconnect: { LostAfter: 60e9 }, ReschedulePolicy });
  await region.startAll();
  const other = nodesOf()[0] === 'n1' ? 'n2' : 'n1';
  const waitAMinute = async (): Promise<void> => {
    for (let beats = 0; beats < 6; beats += 1) await Promise.all([region.beat(other), region.settle(10_000)]);
  };
  await waitAMinute();
  expect(cause()).toContain('Its node is disconnected');
  await waitAMinute();
  expect(nodesOf()).toEqual([other]);
});

describe('a plugin task', () => {
  test('is replaced when its block changes', async () => {
    await addNode('new');
    await run({}, runningPlugin());
    await run({}, runningPlugin('monolith'));
    expect([nodesOf(), region.allocations().length]).toEqual([['new'], 2]);
  });

  test('is not preempted', async () => {
    await addNode('n1');
    await run({ ID: 'plugin' }, runningPlugin());
    await addNode('n1', { allocId: region.live('plugin')[0]?.id ?? '' });
    await run(
      { Type: 'system', Priority: 90 },
      { Tasks: [{ Name: 'main', Driver: 'raw_exec', Resources: { CPU: 4_000 } }] },
    );
    expect([nodesOf('plugin'), nodesOf()]).toEqual([['n1'], []]);
  });
});
