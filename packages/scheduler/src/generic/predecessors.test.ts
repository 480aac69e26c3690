import { expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { withTransition } from '@steppe/domain/internal';
import { current, pass, runningJob, webJob } from '../testing/running-job.js';
import type { SchedulerHarness } from '../testing/scheduler-harness.js';

const GROUP = { EphemeralDisk: { Migrate: true } };
type Cause = (harness: SchedulerHarness, first: Allocation) => unknown;

const stop: Cause = (harness, first) => harness.region.writeAllocations([withTransition(first, { migrate: true })]);
const lose: Cause = (harness, first) => harness.node(first.nodeId, { status: 'down' });
const evict: Cause = (harness, first) => harness.report([first], { desiredStatus: 'evict' });

test.each<[string, Cause]>([
  ['an update', (harness) => harness.job(webJob(GROUP, 'other'))],
  ['a stop', stop],
  ['a failure', (harness, first) => harness.end([first], 'failed')],
  ['a preemption', evict],
  ['its completion', (harness, first) => harness.end([first], 'complete')],
])('after %s, a replacement with a migrating disk names its predecessor and prefers its node', async (_, cause) => {
  const { harness, first } = await runningJob(GROUP);
  // Without the preference, this node would have the best score.
  const other = ['node-0', 'node-1'].find((id) => id !== first.nodeId) as string;
  const { resources } = harness.node(other);
  harness.node(other, { resources: { ...resources, cpuShares: 700, memoryMb: 600 } });
  cause(harness, first);
  await harness.process();
  await pass(harness, 30_000);
  expect(harness.live()).toMatchObject([{ previousAllocation: first.id, nodeId: first.nodeId }]);
});

test.each([stop, lose, evict])(
  'a replacement that finds a node only later names its predecessor (%#)',
  async (cause) => {
    const { harness, first } = await runningJob(GROUP);
    for (const id of ['node-0', 'node-1', 'node-2']) harness.node(id, { schedulingEligibility: 'ineligible' });
    cause(harness, first);
    await harness.process();
    expect(harness.live()).toEqual([]);
    harness.node('new');
    await harness.process();
    expect(harness.live()).toMatchObject([{ previousAllocation: first.id }]);
    expect(current(harness, first).nextAllocation).toBe(harness.live()[0]?.id);
  },
);

test('an allocation that is added after the group was scaled down has no predecessor', async () => {
  const { harness } = await runningJob(GROUP);
  for (const Count of [0, 1]) {
    harness.job(webJob({ ...GROUP, Count }));
    await harness.process();
  }
  expect(harness.live()).toMatchObject([{ previousAllocation: '' }]);
});
