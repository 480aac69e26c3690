import { expect, test } from '@jest/globals';
import { serviceHealth } from '@steppe/domain/internal';
import { SERVICE_INSTANCES, SERVICES } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';
import { putServices } from './service-writes.js';

test('the services of a disconnected node are unreachable until it has reported again, and their readers wake', async () => {
  const region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  await region.run({}, { Count: 1, Disconnect: { LostAfter: 3_600e9, Replace: false } });
  await region.settle();
  await region.startAll();
  const [allocation] = region.allocations();
  if (allocation === undefined) throw new Error('nothing was placed');
  const service = { id: 'a', serviceName: 'web', tags: [], address: '10.0.0.5', port: 80 };
  await region.state.transact((tx) => putServices(tx, allocation, [service]));
  let seen = 0;
  const observe = () => {
    const snapshot = region.state.snapshot();
    const [before, row] = [seen, snapshot.get(SERVICE_INSTANCES, 'a')];
    seen = snapshot.get(SERVICES, 'default/web')?.modifyIndex ?? 0;
    return [region.node('n1')?.status, row && serviceHealth(row, region.node('n1')), seen > before];
  };
  expect(observe()).toEqual(['ready', 'passing', true]);
  await region.beat('n1');
  await region.settle();
  expect(observe()).toEqual(['ready', 'passing', false]);
  await region.settle(40_000);
  expect(observe()).toEqual(['disconnected', 'unreachable', true]);
  await region.beat('n1');
  await region.settle();
  expect(observe()).toEqual(['initializing', 'unreachable', true]);
  await region.report(allocation, 'running');
  await region.beat('n1');
  await region.settle();
  expect(observe()).toEqual(['ready', 'passing', true]);
  await region.stop();
});
