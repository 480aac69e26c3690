import { expect, test } from '@jest/globals';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const APP = { Meta: { steppe_deploy: 'true' } };
const RESCHEDULE = { Unlimited: true, Delay: 5e9, DelayFunction: 'constant' };

const version = (User: string, Count: number, job: object) =>
  jobOf({
    ...job,
    TaskGroups: [
      groupOf(
        { Count, Update: { Canary: 1, MaxParallel: 1 }, ReschedulePolicy: RESCHEDULE },
        { User, Resources: { CPU: 100, MemoryMB: 64 } },
      ),
    ],
  });

const countsOf = (harness: SchedulerHarness, nodes: number): readonly number[] =>
  Array.from({ length: nodes }, (_, at) => harness.live().filter(({ nodeId }) => nodeId === `node-${at}`).length);

async function rollOut(harness: SchedulerHarness): Promise<void> {
  await harness.process();
  while (harness.deployment()?.status === 'running') {
    harness.judge(harness.live().filter(({ deploymentStatus }) => deploymentStatus?.healthy === undefined));
    if (harness.live().some(({ deploymentStatus }) => deploymentStatus?.canary)) harness.promote();
    await harness.process({ triggeredBy: 'deployment-watcher' });
  }
}

/** Deploys a job beside another onto one node, as when the others are down, and again when they are back. */
async function redeployed(count: number, nodes: number, job: object): Promise<SchedulerHarness> {
  const harness = new SchedulerHarness({ nodes: 1 });
  harness.job(jobOf({ ID: 'other', TaskGroups: [groupOf({}, { Resources: { CPU: 2_800, MemoryMB: 6_000 } })] }));
  await harness.process({ jobId: 'other' });
  harness.job(version('a', count, job));
  await rollOut(harness);
  for (let at = 1; at < nodes; at += 1) harness.node(`node-${at}`);
  harness.job(version('b', count, job));
  await rollOut(harness);
  return harness;
}

test.each([
  [2, 2],
  [3, 3],
  [4, 2],
  [6, 3],
  [10, 10],
])('a deployment spreads %i instances of an app evenly over %i nodes', async (count, nodes) => {
  expect(new Set(countsOf(await redeployed(count, nodes, APP), nodes))).toEqual(new Set([count / nodes]));
});

test('a plain job still prefers a full node', async () => {
  expect(countsOf(await redeployed(6, 3, {}), 3)[0]).toBeGreaterThan(2);
});

test('an instance that has failed leaves its node, even for one with more instances', async () => {
  const harness = await redeployed(6, 2, APP);
  const failed = harness.live().filter(({ nodeId }) => nodeId === 'node-0');
  harness.region.writeAllocations(failed.map((each) => ({ ...each, clientStatus: 'failed' })));
  await harness.clock.advance(10_000);
  await harness.process({ triggeredBy: 'alloc-failure' });
  expect(countsOf(harness, 2)).toEqual([0, 6]);
});
