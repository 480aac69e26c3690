// What one namespace has stored must not make a transaction of the leader, an operator or another namespace too large.
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { TimeSlicer } from '@steppe/runtime';
import { JOB_VERSIONS, MemoryEngine } from '@steppe/state';
import { HOST_VOLUMES, NAMESPACES, NODES, UPLOADS, VOLUME_CLAIMS } from '@steppe/state/internal';
import { Namespaces } from '../jobs/namespaces.js';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { NodeVolumes } from '../volumes/node-volumes.js';
import { deleteJob, putJobVersion } from './job-rows.js';

let engine: MemoryEngine;
let region: RegionFixture;
beforeEach(async () => {
  engine = new MemoryEngine();
  region = new RegionFixture({ engine });
  await region.start();
});
afterEach(() => region.stop());

const times = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);
const Tasks = [{ Name: 'main', Driver: 'raw_exec', Resources: { CPU: 10, MemoryMB: 10 } }];

test('an allocation preempts more than a transaction holds', async () => {
  await region.addNode('n');
  await region.run({ ID: 'small' }, { Count: 30, Tasks });
  await region.run({}, { Count: 1, Tasks });
  await region.settle();
  const placed = region.allocations().map((each) => ({ ...each, id: 'new', createIndex: 0 }));
  const stops = region
    .live('small')
    .map(({ id }) => ({ allocationId: id, desiredDescription: '', preemptedBy: 'new' }));
  const changes = { nodeUpdate: {}, nodeAllocation: { n: placed }, nodePreemptions: { n: stops } };
  const job = { namespace: 'default', id: 'web' };
  engine.limits.mutations = 20;
  await region.store.write(
    { evalId: 'e', evalToken: 't', priority: 50, allAtOnce: false, job, snapshotIndex: 1, ...changes },
    { rejectedNodes: [], refreshIndex: 0, allocIndex: 0, ...changes },
    new TimeSlicer(region.clock),
  );
  expect(region.allocations('small').filter(({ desiredStatus }) => desiredStatus === 'evict')).toHaveLength(30);
  expect(region.live().map(({ id }) => id)).toContain('new');
});

test('a node goes down, whatever its evaluations take', async () => {
  await region.addNode('n');
  for (const at of times(12)) await region.run({ ID: `job${at}` }, { Count: 1, Tasks });
  await region.settle();
  engine.limits.mutations = 10;
  await region.settle(120_000);
  expect(region.state.snapshot().get(NODES, 'n')?.status).toBe('down');
});

test('a namespace is deleted with its uploads, which stay if it is in use', async () => {
  await region.state.transact((tx) => {
    tx.put(NAMESPACES, { ...NAMESPACE_WIRE.empty, name: 'team' });
    for (const at of times(30))
      tx.put(UPLOADS, {
        namespace: 'team',
        digest: `sha256:${`${at}`.padStart(64, '0')}`,
        size: 1,
        leaseEndMs: 0,
        unusedSinceMs: 0,
      });
  });
  await region.run({ Namespace: 'team' });
  engine.limits.mutations = 20;
  const namespaces = new Namespaces({ region: 'global' }, region.state);
  await expect(namespaces.delete('team')).rejects.toThrow('non-terminal jobs');
  expect(region.state.snapshot().count(UPLOADS)).toBe(30);
  await region.state.transact((tx) => deleteJob(tx, { namespace: 'team', id: 'web' }));
  await namespaces.delete('team');
  expect(region.state.snapshot().count(UPLOADS)).toBe(0);
});

test('a job with very many versions gets another, and is collected with the other jobs', async () => {
  for (const ID of ['web', 'other']) await region.run({ ID, Stop: true });
  await region.settle();
  const job = region.job();
  const addVersion = (keep: number) => region.state.transact((tx) => job && putJobVersion(tx, job, { keep }));
  for (const _ of times(180)) await addVersion(Infinity);
  engine.limits.mutations = 90;
  await addVersion(6);
  await region.store.deleteJobs(['web', 'other'].map((id) => ({ namespace: 'default', id })));
  expect(region.state.snapshot().count(JOB_VERSIONS)).toBe(0);
});

test.each(['its node is collected', 'its node has deleted it'])(
  'a volume loses very many claims when %s',
  async (cause) => {
    await region.addNode('n');
    await region.state.transact((tx) => {
      const node = tx.get(NODES, 'n');
      if (node !== undefined) tx.put(NODES, { ...node, status: 'down', gcVolumesOnNodeGc: true });
      tx.put(HOST_VOLUMES, HOST_VOLUMES.codec.decode('{"id":"v","name":"data","nodeId":"n","step":"delete"}'));
      for (const at of times(30))
        tx.put(VOLUME_CLAIMS, { ...VOLUME_CLAIMS.codec.decode('{}'), id: `c${at}`, volumeId: 'v' });
    });
    engine.limits.mutations = 20;
    const report = { id: 'v', step: 'delete', problem: '', hostPath: '', capacityBytes: 0 } as const;
    if (cause === 'its node is collected') await region.store.deleteNodes(['n']);
    else await new NodeVolumes(region).report({ id: 'n', secret: NODE_SECRET }, [report]);
    expect([HOST_VOLUMES, VOLUME_CLAIMS].map((table) => region.state.snapshot().count(table))).toEqual([0, 0]);
  },
);
