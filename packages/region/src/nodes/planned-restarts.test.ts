import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RESTART_NOTICE, serviceHealth } from '@steppe/domain/internal';
import { Secret } from '@steppe/values';
import { RegionFixture } from '../testing/region-fixture.js';

const N1 = { id: 'n1', secret: new Secret('node-secret') };
let region: RegionFixture;

beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  await region.run();
  await region.settle();
  for (const allocation of region.live()) await region.report(allocation, 'running');
});
afterEach(() => region.stop());

const announce = () => region.nodes.announceRestart(N1);
const reelect = (): void => [false, true].forEach((leads) => region.lead(leads));

test('a slow restart keeps its allocations and their traffic, and new ones wait for no absent agent', async () => {
  const before = region.live();
  const { waitMs, index } = await announce();
  expect(waitMs).toBe(300_000);
  // The old agent may get a heartbeat in before it is stopped.
  await region.beat('n1');
  await region.settle(60_000);
  expect(region.node('n1')).toMatchObject({ status: 'initializing', statusDescription: RESTART_NOTICE });
  expect(serviceHealth({}, region.node('n1'))).toBe('passing');
  await region.run({ ID: 'new' });
  await region.settle(200_000);
  expect(region.live('new')).toEqual([]);

  await region.addNode('n1');
  await region.settle();
  expect(region.node('n1')).toMatchObject({ status: 'ready', statusDescription: '' });
  expect(region.live()).toEqual(before);
  expect(region.live('new')).toHaveLength(1);
  expect(region.nodes.findRestartLosses(N1, index)).toEqual([]);
  await region.settle(35_000);
  expect(region.node('n1')?.status).toBe('down');
});

test('repeated announcements do not extend the wait, after which the lost jobs are named', async () => {
  const { index } = await announce();
  await region.settle(200_000);
  expect((await announce()).waitMs).toBe(100_000);
  await region.settle(102_000);
  expect(region.node('n1')).toMatchObject({ status: 'down', statusDescription: '' });
  const late = await announce();
  expect(late.waitMs).toBe(0);
  await region.addNode('n1');
  expect(region.nodes.findRestartLosses(N1, index)).toEqual([{ namespace: 'default', jobId: 'web' }]);
  expect(region.nodes.findRestartLosses(N1, late.index)).toEqual([]);
});

test('a new leader waits too, but not for ever', async () => {
  await announce();
  reelect();
  await region.settle(290_000);
  expect(region.node('n1')).toMatchObject({ status: 'initializing', statusDescription: RESTART_NOTICE });
  await region.settle(12_000);
  expect(region.node('n1')?.status).toBe('down');
});

test('the wait ends if the agent is not stopped after all', async () => {
  await announce();
  for (let beat = 0; beat < 7; beat += 1) {
    await region.settle(10_000);
    await region.beat('n1');
  }
  expect(region.node('n1')?.statusDescription).toBe('');
  await region.settle(35_000);
  expect(region.node('n1')?.status).toBe('down');
});

test('a node can ask only for itself', async () => {
  const other = { id: 'n1', secret: new Secret('of another node') };
  await expect(region.nodes.announceRestart(other)).rejects.toMatchObject({ code: 'NODE_SECRET_MISMATCH' });
  expect(() => region.nodes.findRestartLosses(other, 0)).toThrow('does not match');
});

test('a pause is named as such, also by a new leader, and its first heartbeat ends the wait', async () => {
  const before = region.live();
  await region.nodes.announceRestart(N1, true);
  reelect();
  await region.settle(45_000);
  const statusDescription = 'Its agent pauses for a heap snapshot';
  expect(region.node('n1')).toMatchObject({ status: 'initializing', statusDescription });
  await region.beat('n1');
  expect(region.node('n1')).toMatchObject({ status: 'ready', statusDescription: '' });
  expect(region.live()).toEqual(before);
  await region.settle(35_000);
  expect(region.node('n1')?.status).toBe('down');
});
