import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/runtime/simulation';
import { CoreScheduler } from '@steppe/scheduler';
import { FORCE_GC } from '@steppe/scheduler/internal';
import { HOST_VOLUMES, VOLUME_CLAIMS } from '@steppe/state/internal';
import { deleteJob } from '../scheduling/job-rows.js';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { decodeVolume, HostVolumes } from './host-volumes.js';

const volumeId = (node: string): string => `0d4a5d5c-8f0e-4a0b-9f0e-3f6a3d1c2b${node}`;

let region: RegionFixture;
let volumes: HostVolumes;
beforeEach(async () => {
  region = new RegionFixture();
  volumes = new HostVolumes({ state: region.state, clock: region.clock, random: new SeededRandom(1) });
  await region.start();
});
afterEach(() => region.stop());

const deleteVolume = (node: string) =>
  volumes.delete({ id: volumeId(node), namespace: 'default' }, { force: false, signal: new AbortController().signal });

/** Adds a node that offers the volume `data`. */
async function addNode(node: string): Promise<void> {
  const given = { ID: volumeId(node), Name: 'data', Namespace: 'default', NodeID: node, HostPath: '/srv/data' };
  const RequestedCapabilities = [{ AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }];
  const { id, namespace, requestedCapabilities, ...volume } = decodeVolume({ ...given, RequestedCapabilities });
  const created = { id, namespace, requestedCapabilities };
  await region.state.transact((tx) => tx.put(HOST_VOLUMES, { ...volume, ...created, step: 'keep', problem: '' }));
  await region.addNode(node, { hostVolumes: { data: { path: '/srv/data', readOnly: false, created } } });
}

const run = (Count: number) =>
  region.run({
    TaskGroups: [
      {
        Name: 'db',
        Count,
        Update: { MaxParallel: 0 },
        Tasks: [{ Name: 'main', Driver: 'raw_exec' }],
        Volumes: { data: { Name: 'data', Type: 'host', Source: 'data', Sticky: true } },
      },
    ],
  });

async function settled(): Promise<readonly string[]> {
  await region.settle();
  await region.startAll();
  return region
    .live()
    .map(({ nodeId }) => nodeId)
    .toSorted();
}

const claims = () => region.state.snapshot().rows(VOLUME_CLAIMS);
const claimed = (): readonly string[] =>
  claims()
    .map((each) => each.volumeId)
    .toSorted();

describe('a group with a sticky volume', () => {
  test('claims one volume for each allocation, and waits if there are no more', async () => {
    for (const node of ['aa', 'bb']) await addNode(node);
    await region.addNode('no-volume');
    await run(3);
    expect(await settled()).toEqual(['aa', 'bb']);
    expect(claimed()).toEqual([volumeId('aa'), volumeId('bb')]);
    await addNode('cc');
    expect(await settled()).toEqual(['aa', 'bb', 'cc']);
    expect(claims()).toHaveLength(3);
    expect(claims()[0]).toMatchObject({ namespace: 'default', jobId: 'web', taskGroup: 'db', volumeName: 'data' });
  });

  test.each(['named', 'of an earlier release'])('keeps the volume of each index, with claims %s', async (kind) => {
    for (const node of ['aa', 'bb', 'cc']) await addNode(node);
    await run(3);
    await settled();
    const home = region.live().find(({ name }) => name === 'web.db[0]')?.nodeId;
    if (kind !== 'named') {
      await region.state.transact((tx) =>
        claims().forEach((claim) => tx.put(VOLUME_CLAIMS, { ...claim, allocationName: undefined })),
      );
    }
    for (let starts = 0; starts < 4; starts += 1) {
      await region.run({ Stop: true });
      await region.settle();
      for (const allocation of region.allocations()) await region.report(allocation, 'complete');
      await new CoreScheduler({}, region).process({ jobId: FORCE_GC });
      expect(claims().filter(({ allocationName }) => allocationName === undefined)).toEqual([]);
      await run(1);
      expect(await settled()).toEqual([home]);
    }
  });

  test('returns to its volumes whatever happens to its allocations, until the job is purged', async () => {
    for (const node of ['aa', 'bb', 'cc', 'dd']) await addNode(node);
    await run(2);
    const nodes = await settled();
    const before = claimed();
    for (const allocation of region.live()) await region.report(allocation, 'failed');
    // The replacements start after the delay of the reschedule policy.
    for (let seconds = 0; seconds < 60; seconds += 5) {
      for (const node of ['aa', 'bb', 'cc', 'dd']) await region.beat(node);
      await region.settle(5_000);
    }
    expect(await settled()).toEqual(nodes);
    await region.run({ Stop: true });
    await region.settle();
    for (const allocation of region.allocations()) await region.report(allocation, 'complete');
    expect(await settled()).toEqual([]);
    await run(2);
    expect(await settled()).toEqual(nodes);
    expect(claimed()).toEqual(before);
    await region.state.transact((tx) => deleteJob(tx, { namespace: 'default', id: 'web' }));
    expect(claims()).toEqual([]);
  });

  test.each(['claim', 'volume'])('waits for the node of its volume, unless the %s is deleted', async (deleted) => {
    await addNode('aa');
    await run(1);
    expect(await settled()).toEqual(['aa']);
    await addNode('bb');
    await region.nodes.updateStatus('aa', NODE_SECRET, 'down');
    expect(await settled()).toEqual([]);
    const [claim] = claims();
    if (claim === undefined) throw new Error('there is no claim');
    if (deleted === 'claim') await volumes.releaseClaim(claim);
    else await deleteVolume('aa');
    expect(await settled()).toEqual(['bb']);
    expect(claimed()).toEqual([volumeId('bb')]);
  });

  test('keeps its claims, each for one allocation, while leaders change and allocations and nodes come and go', async () => {
    const nodes = ['aa', 'bb', 'cc', 'dd'];
    for (const node of nodes) await addNode(node);
    const random = new SeededRandom(3);
    const below = (limit: number): number => Math.floor(random.next() * limit);
    const { leader } = region.scheduling;
    const known = new Set<string>();
    for (let step = 0; step < 80; step += 1) {
      const allocation = region.live()[below(4)];
      const node = nodes[below(4)] ?? '';
      const actions = [
        () => run(1 + below(4)),
        () => region.nodes.updateStatus(node, NODE_SECRET, 'down'),
        () => (allocation === undefined ? undefined : region.report(allocation, 'failed')),
        () => {
          leader.lose();
          leader.gain();
        },
      ];
      const act = async () => actions[below(4)]?.();
      // Several things happen at once.
      await Promise.all([act(), act(), region.settle(below(20))]);
      for (const each of nodes) if (below(3) > 0) await region.beat(each);
      const used = region.live().map(({ nodeId }) => nodeId);
      expect(new Set(used).size).toBe(used.length);
      const now = claimed();
      expect(new Set(now).size).toBe(now.length);
      expect(now).toEqual(expect.arrayContaining([...known, ...used.map(volumeId)]));
      for (const each of now) known.add(each);
    }
    expect(known.size).toBeGreaterThan(2);
    // Twice, because a node that was down first becomes initializing.
    for (const each of [...nodes, ...nodes]) await region.beat(each);
    await run(4);
    // A stopped allocation holds its volume until its node reports the end.
    for (const each of region.allocations()) {
      if (each.desiredStatus === 'stop' && each.clientStatus === 'pending') await region.report(each, 'complete');
    }
    await region.settle();
    expect(claimed()).toEqual(expect.arrayContaining([...known]));
    expect(new Set(claimed()).size).toBe(4);
  });
});

test('a volume is either deleted or used if both are tried at the same time', async () => {
  const outcomes = new Set<string>();
  await region.addNode('bb');
  for (let turns = 0; turns < 60; turns += 1) {
    await addNode('aa');
    const placed = run(1);
    for (let turn = 0; turn < turns; turn += 1) await Promise.resolve();
    const deleted = deleteVolume('aa').then(
      () => 'deleted',
      (error: Error) => error.message.replace(/\[.*/, ''),
    );
    await region.settle();
    await placed;
    const outcome = await deleted;
    outcomes.add(outcome);
    expect([outcome, region.live().length]).toEqual([outcome, outcome === 'deleted' ? 0 : 1]);
    await region.state.transact((tx) => deleteJob(tx, { namespace: 'default', id: 'web' }));
  }
  expect([...outcomes].toSorted()).toEqual(['deleted', `volume ${volumeId('aa')} in use by allocations: `]);
});
