import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { runSync } from '@steppe/runtime/internal';
import { EVALUATIONS } from '@steppe/state';
import { HOST_VOLUMES, NODES } from '@steppe/state/internal';
import { JobHealthCache } from '../jobs/health/job-health-cache.js';
import { purgeCollectedNode, removeNode } from '../nodes/admission/former-nodes.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { withCurrentCauses } from './absent-volumes.js';
import { decodeVolume } from './host-volumes.js';
import { emptyVolumeWarning } from './volume-locations.js';

let region: RegionFixture;
let cache: JobHealthCache;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  cache = new JobHealthCache(region);
  await region.addNode('bare');
});
afterEach(async () => {
  await cache.stop();
  await region.stop();
});

const requestedCapabilities = [{ accessMode: 'single-node-writer', attachmentMode: 'file-system' }];

async function addHolder(id: string, { kind = 'dynamic', name = 'data', namespace = 'default' } = {}): Promise<void> {
  const volume = decodeVolume({ ID: `volume-${id}`, Name: name, Namespace: namespace, NodeID: id });
  const created = kind === 'dynamic' && { created: { id: volume.id, namespace, requestedCapabilities } };
  if (created) await region.state.transact((tx) => tx.put(HOST_VOLUMES, { ...volume, step: 'keep', problem: '' }));
  await region.addNode(id, { hostVolumes: { [name]: { path: '/data', readOnly: false, ...created } } });
}

const change = (id: string, changes: Partial<Node>) =>
  region.state.transact((tx) => tx.put(NODES, { ...(tx.get(NODES, id) as Node), ...changes }));

async function run({ job = {}, group = {}, request = {} } = {}): Promise<void> {
  await region.run(job, { Volumes: { v: { Name: 'v', Type: 'host', Source: 'data', ...request } }, ...group });
  await region.settle();
}

function health() {
  runSync(cache.refresh());
  return cache.healthOf({ namespace: 'default', id: 'web' });
}

describe.each(['static', 'dynamic'])('a %s volume', (kind) => {
  beforeEach(() => addHolder('n1', { kind }));

  test.each<[string, Partial<Node>]>([
    ['down', { status: 'down' }],
    ['disconnected', { status: 'disconnected' }],
    ['ineligible', { schedulingEligibility: 'ineligible' }],
    ['under disk pressure', { attributes: { 'unique.storage.pressure': 'space' } }],
    ['in another node pool', { nodePool: 'other' }],
    ['in another datacenter', { datacenter: 'far' }],
  ])('on a node that is %s is the only cause, which names the node to its readers', async (nodeStatus, changes) => {
    await change('n1', changes);
    await run({ job: { Datacenters: ['dc1'], NodePool: 'default' } });
    const message = `Host volume "data" is on a node that is ${nodeStatus}`;
    const reason = `Group "front" waits for its data: ${message}`;
    expect(health()).toMatchObject({ status: 'failing', reason, volume: { nodeName: 'n1' } });
    const state = region.state.snapshot();
    const causes = [{ message, details: [{ message: `${message}: "n1" (n1)`, isAboutNodes: true }] }];
    const shown = state.rows(EVALUATIONS).map((each) => withCurrentCauses(state, each).failedTgAllocs['front']);
    expect(shown).toMatchObject([{ causes }, { causes }]);
  });

  test('is followed without an evaluation, also after its node was collected', async () => {
    await change('n1', { schedulingEligibility: 'ineligible' });
    await run();
    expect(health()?.volume?.nodeStatus).toBe('ineligible');
    await region.state.transact((tx) => removeNode(tx, tx.get(NODES, 'n1') as Node, { isPurge: false, nowMs: 1 }));
    expect(health()?.volume).toMatchObject({ nodeName: 'n1', nodeStatus: 'down and garbage-collected' });
    await region.state.transact((tx) => purgeCollectedNode(tx, 'n1', 2));
    expect(health()?.volume).toMatchObject({ nodeName: 'n1', nodeStatus: 'removed' });
  });

  test('causes a warning about a new one only while its node is absent', async () => {
    const created = decodeVolume({ Name: 'data', Namespace: 'default', NodeID: 'bare' });
    const warn = (mayReadNodes: boolean): string => emptyVolumeWarning(region.state.snapshot(), created, mayReadNodes);
    expect(warn(true)).toBe('');
    await change('n1', { status: 'down' });
    expect(warn(true)).toContain('is down: "n1" (n1). The new volume is empty');
    expect(warn(false)).toContain('is down. The new volume is empty');
  });
});

test.each([
  ['system', 'failing'],
  ['batch', 'blocked'],
])('a %s job without its volume is %s', async (Type, status) => {
  await addHolder('n1');
  await change('n1', { status: 'down' });
  await run({ job: { Type } });
  expect(health()).toMatchObject({ status, volume: { nodeId: 'n1' } });
});

test.each([
  ['down', {}],
  ['disconnected', { Disconnect: { LostAfter: 3_600e9, Replace: false } }],
])('a sticky volume on a node that is %s is missed although another node has its name', async (nodeStatus, group) => {
  await addHolder('n1');
  await run({ request: { Sticky: true }, group });
  await region.passAll();
  await region.settle(60_000);
  await addHolder('n2');
  await region.settle();
  expect(health()).toMatchObject({ status: 'failing', volume: { nodeId: 'n1', nodeStatus } });
});

test('a group with a volume for each allocation misses only that of the unplaced one', async () => {
  for (const index of [0, 1]) await addHolder(`n${index}`, { name: `data[${index}]` });
  await change('n1', { status: 'down' });
  await run({ request: { PerAlloc: true }, group: { Count: 2 } });
  await region.passAll();
  await change('n0', { schedulingEligibility: 'ineligible' });
  expect(health()).toMatchObject({ status: 'degraded', volume: { name: 'data[1]' } });
});

test.each<[string, object]>([
  ['Not enough disk', { EphemeralDisk: { SizeMB: 100_000_000 } }],
  ['Constraint', { Constraints: [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: 'typo' }] }],
  ['a node that is down', { Constraints: [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: 'n1' }] }],
])('with the volume on a ready node too, the reason may be: %s', async (reason, group) => {
  for (const id of ['n1', 'n2']) await addHolder(id);
  await change('n1', { status: 'down' });
  await run({ group });
  expect(health()?.reason).toContain(reason);
});

test('the volume of another namespace stays hidden', async () => {
  await addHolder('n1', { namespace: 'other' });
  await change('n1', { status: 'down' });
  await run();
  expect(health()).toMatchObject({ status: 'blocked', reason: expect.stringContaining('is not available on 1 node') });
});
