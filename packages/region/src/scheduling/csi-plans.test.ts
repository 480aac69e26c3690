import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { STORED_ALLOCATION_WIRE, type Allocation, type Plan } from '@steppe/domain';
import { TimeSlicer } from '@steppe/runtime';
import { evaluatePlan } from '@steppe/scheduler/internal';
import { CSI_VOLUMES } from '@steppe/state/internal';
import { csiVolumeOf, usingVolume, withCsiPlugin } from '../testing/csi-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.start();
  for (const id of ['n1', 'n2']) await region.addNode(id, withCsiPlugin());
  await region.state.transact((tx) => tx.put(CSI_VOLUMES, csiVolumeOf('data')));
  await region.run({}, usingVolume());
});
afterEach(() => region.stop());

/** An allocation as a scheduler makes it that knows nothing of claims. */
const writer = (id: string, nodeId: string): Allocation => ({
  ...STORED_ALLOCATION_WIRE.empty,
  id,
  nodeId,
  name: id,
  namespace: 'default',
  jobId: 'web',
  taskGroup: 'front',
  jobModifyIndex: region.job()?.jobModifyIndex ?? 0,
  desiredStatus: 'run',
  clientStatus: 'pending',
});

const planOf = (placed: readonly Allocation[], nodeUpdate: Plan['nodeUpdate'] = {}): Plan => ({
  evalId: '',
  evalToken: '',
  priority: 50,
  snapshotIndex: 0,
  allAtOnce: false,
  job: { namespace: 'default', id: 'web' },
  nodeAllocation: Object.fromEntries(placed.map((each) => [each.nodeId, [each]])),
  nodeUpdate,
});

async function apply(plan: Plan, refused?: ReadonlyMap<string, string>): Promise<readonly string[]> {
  const { result } = evaluatePlan(region.store.state(), plan, refused);
  await region.store.write(plan, result, new TimeSlicer(region.clock));
  return result.rejectedNodes;
}

test('the applier derives claims, and admits one writer across nodes and plans', async () => {
  expect(await apply(planOf([writer('a', 'n1'), writer('b', 'n2')]))).toEqual(['n2']);
  expect(await apply(planOf([writer('a', 'n1')]))).toEqual([]);
  expect(await apply(planOf([writer('c', 'n2')]))).toEqual(['n2']);
  expect(region.live()).toMatchObject([{ id: 'a', csiClaims: [{ volumeId: 'data' }] }]);
});

test('a stop frees a claim only if its node accepts the plan', async () => {
  await apply(planOf([writer('a', 'n1')]));
  const move = planOf([writer('b', 'n2')], { n1: [{ allocationId: 'a', desiredDescription: 'moved' }] });
  expect(await apply(move, new Map([['n1', 'memory']]))).toEqual(['n1', 'n2']);
  expect(await apply(move)).toEqual([]);
});

test('a plan is not written if the deletion of its volume has begun since it was checked', async () => {
  const plan = planOf([writer('a', 'n1')]);
  const deleting = region.state.transact((tx) => tx.put(CSI_VOLUMES, csiVolumeOf('data', { isDeleting: true })));
  await expect(apply(plan)).rejects.toMatchObject({ code: 'PLAN_OUTDATED' });
  await deleting;
  expect(await apply(plan)).toEqual(['n1']);
});
