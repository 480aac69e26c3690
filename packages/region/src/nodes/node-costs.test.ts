import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { isNodeOf } from '@steppe/scheduler/internal';
import { JOBS } from '@steppe/state';
import { jobOfRow } from '../scheduling/job-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { systemEvaluationsOfNode } from './node-evaluations.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
});
afterEach(() => region.stop());

const FORCED = { spec: { deadlineMs: -1, ignoreSystemJobs: false }, markEligible: false, meta: {} };

test('the index finds the same system jobs as reading all jobs, whatever their earlier versions were', async () => {
  await region.addNode('n1');
  const { random, state } = region;
  const node = region.node('n1') as Node;
  const pick = <T>(...choices: T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  for (let step = 0; step < 100; step += 1) {
    await region.run({
      ID: pick('a', 'a-1', 'b', 'c'),
      Type: pick('system', 'system', 'sysbatch', 'service'),
      Stop: pick(false, false, true),
      Datacenters: pick(['*'], ['*'], ['elsewhere']),
    });
    const snapshot = state.snapshot();
    const jobs = snapshot.rows(JOBS).map((row) => jobOfRow(snapshot, row));
    const found = systemEvaluationsOfNode(snapshot, node, { trigger: 'node-update', nowMs: 0, random });
    expect(found.map(({ jobId }) => jobId)).toEqual(
      jobs.filter((job) => job.type === 'system' && !job.stop && isNodeOf(node, job)).map(({ id }) => id),
    );
  }
});

test('draining many nodes creates one evaluation for a service', async () => {
  const ids = ['n1', 'n2', 'n3', 'n4'];
  for (const id of ids) await region.addNode(id);
  await region.run({ Constraints: [{ Operand: 'distinct_hosts' }] }, { Count: 4 });
  await region.settle();
  for (const id of ids) await region.availability.setDrain(id, FORCED);
  await region.settle();
  expect(region.allocations().filter((each) => each.desiredTransition?.migrate === true)).toHaveLength(4);
  expect(region.evaluations().filter(({ triggeredBy }) => triggeredBy === 'node-drain')).toHaveLength(1);
});

test('a drain is not planned again for jobs that have nothing on its node', async () => {
  await region.addNode('n1');
  await region.run({ Type: 'batch' });
  await region.settle();
  await region.addNode('n2');
  await region.availability.setDrain('n1', { ...FORCED, spec: { deadlineMs: 3_600_000, ignoreSystemJobs: false } });
  await region.settle();
  const setTimer = jest.spyOn(region.clock, 'setTimer');
  await region.run({ ID: 'other', Type: 'batch' });
  await region.settle();
  expect(region.live('other')).toHaveLength(1);
  // Each plan ends by setting a timer for the deadline, at most a minute ahead.
  expect(setTimer.mock.calls.filter(([ms]) => ms === 60_000)).toEqual([]);
});
