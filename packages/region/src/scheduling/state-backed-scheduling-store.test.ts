import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { TimeSlicer } from '@steppe/runtime';
import { EVALUATIONS, JOBS, MemoryEngine } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';

let engine: MemoryEngine;
let region: RegionFixture;
beforeEach(async () => {
  engine = new MemoryEngine();
  region = new RegionFixture({ engine });
  await region.start();
});
afterEach(() => region.stop());

test('deletes dead jobs, but none that was registered again since it was chosen', async () => {
  for (const ID of ['again', 'gone']) await region.run({ ID, Stop: true });
  await region.settle();
  expect([region.job('again')?.status, region.job('gone')?.status]).toEqual(['dead', 'dead']);
  await region.run({ ID: 'again' });
  await region.store.deleteJobs(['again', 'gone'].map((id) => ({ namespace: 'default', id })));
  expect([region.job('again')?.status, region.job('gone')]).toEqual(['pending', undefined]);
});

test('deletes nodes that are down, but none that has returned since it was chosen', async () => {
  for (const id of ['back', 'gone']) await region.addNode(id);
  await region.state.transact((tx) => {
    const gone = tx.get(NODES, 'gone');
    if (gone !== undefined) tx.put(NODES, { ...gone, status: 'down' });
  });
  await region.store.deleteNodes(['back', 'gone']);
  expect(
    region.state
      .snapshot()
      .rows(NODES)
      .map(({ id }) => id),
  ).toEqual(['back']);
});

test('keeps an allocation whose disk a successor needs since it was chosen, and with it its evaluation', async () => {
  await region.addNode('n');
  await region.run({}, { Count: 1, EphemeralDisk: { Sticky: true } });
  await region.settle();
  const [old] = region.live();
  if (old === undefined) throw new Error('nothing was placed');
  await region.state.transact((tx) => {
    tx.put(ALLOCATIONS, { ...old, desiredStatus: 'stop', clientStatus: 'complete', nextAllocation: 'next' });
    tx.put(ALLOCATIONS, { ...old, id: 'next', evalId: 'later', previousAllocation: old.id });
  });
  await region.store.deleteEvaluations([old.evalId], [old.id]);
  expect(region.allocations().map(({ id }) => id)).toContain(old.id);
  expect(region.state.snapshot().get(EVALUATIONS, old.evalId)).toBeDefined();
});

test('refuses a plan that was made while its job was unreadable, also after the repair', async () => {
  await region.addNode('n');
  await region.run();
  await region.settle();
  const [allocation] = region.live();
  const snapshotIndex = await engine.append([
    { op: 'put', table: JOBS.name, key: 'default/web', value: '{', createIndex: 0 },
  ]);
  const changes = {
    nodeUpdate: { n: [{ allocationId: allocation?.id ?? '', desiredDescription: 'its job is gone' }] },
    nodeAllocation: {},
  };
  const job = { namespace: 'default', id: 'web' };
  const write = (index: number) =>
    region.store.write(
      { evalId: 'e', evalToken: 't', priority: 50, allAtOnce: false, job, snapshotIndex: index, ...changes },
      { rejectedNodes: [], refreshIndex: 0, allocIndex: 0, ...changes },
      new TimeSlicer(region.clock),
    );
  await expect(write(snapshotIndex)).rejects.toThrow('cannot be read');
  await region.run();
  await expect(write(snapshotIndex)).rejects.toThrow('before an unreadable row was repaired');
  expect(region.live().map(({ id }) => id)).toContain(allocation?.id);
  await write(region.state.index);
  expect(region.live().map(({ id }) => id)).not.toContain(allocation?.id);
});

test('places nothing on a node that has gone down since the plan was checked', async () => {
  await region.addNode('n');
  await region.run();
  await region.settle();
  await region.state.transact((tx) => {
    for (const node of tx.rows(NODES)) tx.put(NODES, { ...node, status: 'down' });
  });
  const placed = region.allocations().map((each) => ({ ...each, id: 'new', createIndex: 0 }));
  const changes = { nodeUpdate: {}, nodeAllocation: { n: placed } };
  const job = { namespace: 'default', id: 'web' };
  const written = region.store.write(
    { evalId: 'e', evalToken: 't', priority: 50, allAtOnce: false, job, snapshotIndex: 1, ...changes },
    { rejectedNodes: [], refreshIndex: 0, allocIndex: 0, ...changes },
    new TimeSlicer(region.clock),
  );
  await expect(written).rejects.toMatchObject({ code: 'PLAN_OUTDATED' });
  expect(region.allocations()).toHaveLength(1);
});

test('places no successor of an allocation that was collected since the plan was made', async () => {
  await region.addNode('n');
  await region.run();
  await region.settle();
  const placed = region
    .allocations()
    .map((each) => ({ ...each, id: 'new', previousAllocation: each.id, createIndex: 0 }));
  await region.state.transact((tx) => {
    for (const { previousAllocation } of placed) tx.delete(ALLOCATIONS, previousAllocation);
  });
  const changes = { nodeUpdate: {}, nodeAllocation: { n: placed } };
  const job = { namespace: 'default', id: 'web' };
  const written = region.store.write(
    { evalId: 'e', evalToken: 't', priority: 50, allAtOnce: false, job, snapshotIndex: 1, ...changes },
    { rejectedNodes: [], refreshIndex: 0, allocIndex: 0, ...changes },
    new TimeSlicer(region.clock),
  );
  await expect(written).rejects.toMatchObject({ code: 'PLAN_OUTDATED' });
});

test.each([2, 30])('deletes %i finished allocations only with their job', async (Count) => {
  const Tasks = [{ Name: 'main', Driver: 'raw_exec', Resources: { CPU: 10, MemoryMB: 10 } }];
  await region.addNode('n');
  await region.run({ Type: 'batch' }, { Count, Tasks });
  await region.settle();
  for (const each of region.live()) await region.report(each, 'complete');
  engine.limits.mutations = 20;
  await region.store.deleteEvaluations(
    [],
    region.allocations().map(({ id }) => id),
  );
  expect(region.allocations()).toHaveLength(Count);
  await region.store.deleteJobs([{ namespace: 'default', id: 'web' }]);
  expect([region.job(), region.allocations()]).toEqual([undefined, []]);
});
