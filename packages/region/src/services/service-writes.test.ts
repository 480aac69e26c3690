import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { ReportedService } from '@steppe/domain';
import { SERVICE_INSTANCES, SERVICES } from '@steppe/state/internal';
import { putReportedAllocations } from '../scheduling/region-writes.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { chooseInstances } from './choose-instances.js';
import { hideInstance, putServices } from './service-writes.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  await region.run({}, { Count: 2 });
  await region.settle();
});
afterEach(() => region.stop());

const web = (id: string, changes: Partial<ReportedService> = {}): ReportedService => ({
  id,
  serviceName: 'web',
  tags: ['v1'],
  address: '10.0.0.5',
  port: 80,
  ...changes,
});
const ids = () =>
  region.state
    .snapshot()
    .rows(SERVICE_INSTANCES)
    .map(({ id, isDeleted }) => (isDeleted ? `(${id})` : id));
const count = () => region.state.snapshot().get(SERVICES, 'default/web')?.instances ?? 0;

test('instances are those of the last report, until their allocation ends in any way', async () => {
  const [first, second] = region.allocations();
  if (first === undefined || second === undefined) throw new Error('nothing was placed');
  const report = (allocation: typeof first, services: readonly ReportedService[]) =>
    region.state.transact((tx) => putServices(tx, allocation, services));
  await report(first, [web('a'), web('b')]);
  await report(second, [web('c'), web('everywhere', { address: '0.0.0.0' }), web('a', { port: 1 })]);
  expect([ids(), count()]).toEqual([['a', 'b', 'c'], 3]);
  const { index } = region.state;
  await report(first, [web('a'), web('b')]);
  expect(region.state.index).toBe(index);
  await report(first, [web('b', { port: 81 })]);
  expect([ids(), count()]).toEqual([['b', 'c'], 2]);
  await region.state.transact((tx) => putReportedAllocations(tx, [{ ...first, clientStatus: 'lost' }]));
  expect([ids(), count()]).toEqual([['c'], 1]);
  await report({ ...second, clientStatus: 'complete' }, [web('c')]);
  expect([ids(), count()]).toEqual([[], 0]);
});

test('a deleted instance stays away until its node reports something else', async () => {
  const [allocation] = region.allocations();
  if (allocation === undefined) throw new Error('nothing was placed');
  const report = (services: readonly ReportedService[]) =>
    region.state.transact((tx) => putServices(tx, allocation, services));
  await report([web('a')]);
  const hide = () => region.state.transact((tx) => hideInstance(tx, { id: 'a', namespace: 'default' }));
  expect((await hide()).value).toBe(true);
  expect((await hide()).value).toBe(false);
  await report([web('a')]);
  expect([ids(), count()]).toEqual([['(a)'], 0]);
  await report([web('a', { tags: ['v2'] })]);
  expect([ids(), count()]).toEqual([['a'], 1]);
});

test('the choice of instances depends on the key, and not on their order', async () => {
  const [allocation] = region.allocations();
  if (allocation === undefined) throw new Error('nothing was placed');
  const services = ['a', 'b', 'c', 'd'].map((id) => web(id));
  await region.state.transact((tx) => putServices(tx, allocation, services));
  const rows = region.state.snapshot().rows(SERVICE_INSTANCES);
  const chosen = (key: string, from = rows) => chooseInstances(from, { count: 2, key }).map(({ id }) => id);
  expect(chosen('k', rows.toReversed())).toEqual(chosen('k'));
  expect(new Set(['k', 'l', 'm', 'n', 'o'].map((key) => chosen(key).join())).size).toBeGreaterThan(1);
});

test('a change of health is written once, and does not undo a deletion', async () => {
  const [allocation] = region.allocations();
  if (allocation === undefined) throw new Error('nothing was placed');
  const report = async (health: 'pending' | 'passing') => {
    await region.state.transact((tx) => putServices(tx, allocation, [web('a', { health })]));
    return region.state.snapshot().get(SERVICES, 'default/web')?.modifyIndex ?? 0;
  };
  const first = await report('pending');
  expect(await report('pending')).toBe(first);
  expect(await report('passing')).toBeGreaterThan(first);
  await region.state.transact((tx) => hideInstance(tx, { id: 'a', namespace: 'default' }));
  await report('pending');
  expect([ids(), count()]).toEqual([['(a)'], 0]);
});
