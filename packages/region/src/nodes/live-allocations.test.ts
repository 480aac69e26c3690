import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { ALLOCATIONS } from '@steppe/state/internal';
import { AllocationStops } from '../jobs/allocation-stops.js';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';

const NODE = { id: 'n1', secret: NODE_SECRET };
const QUERY = { minIndex: 0, signal: new AbortController().signal };

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
});
afterEach(() => region.stop());

async function run(version: string, group: object = {}): Promise<void> {
  await region.run({}, { Count: 1, Tasks: [{ Name: 'main', Driver: 'raw_exec', Env: { version } }], ...group });
  await region.settle();
}

const read = (id: string): Allocation | undefined => region.state.snapshot().get(ALLOCATIONS, id);

/** Updates a running allocation of node n1, which does not report its end. @returns its id */
async function updated(group: object = {}): Promise<string> {
  await region.keys.rotate();
  await region.addNode('n1');
  await run('1');
  await region.startAll();
  const id = region.live()[0]?.id ?? '';
  await region.addNode('n2');
  await run('2', group);
  expect(read(id)).toMatchObject({ desiredStatus: 'stop', clientStatus: 'running' });
  return id;
}

const on = (node: string): object => ({ Constraints: [{ LTarget: '${node.unique.id}', Operand: '=', RTarget: node }] });

const renew = (allocId: string) =>
  region.assigned.signIdentities(NODE, { ...QUERY, allocId, names: [{ task: 'main', identity: 'default' }] });

test('an allocation gets tokens while it waits for a replacement on its node', async () => {
  const id = await updated(on('n1'));
  const [assigned] = await region.assigned.allocations(NODE, { ...QUERY, ids: [id] });
  expect([assigned?.identities.length, (await renew(id)).length]).toEqual([1, 1]);
});

test('it gets none if the replacement is on another node', async () => {
  await expect(renew(await updated(on('n2')))).rejects.toThrow('it is terminal');
});

test('a stop of the waiting allocation reaches its node, and leaves the replacement alone', async () => {
  const id = await updated(on('n1'));
  const before = read(id);
  await new AllocationStops(region).stop(id, { noShutdownDelay: false, reschedule: false });
  await region.settle();
  expect(read(id)?.desiredTransition?.migrate).toBe(true);
  expect(read(id)?.allocModifyIndex).toBeGreaterThan(before?.allocModifyIndex ?? Infinity);
  expect(region.live().map((each) => each.id)).toEqual([before?.nextAllocation]);
  await expect(renew(id)).rejects.toThrow('it is terminal');
});
