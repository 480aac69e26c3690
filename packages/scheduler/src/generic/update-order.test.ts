import { expect, test } from '@jest/globals';
import type { Allocation, Deployment } from '@steppe/domain';
import { automaticPromotion } from '../deployments/promotion.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { pass } from '../testing/running-job.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const CANARY = { Update: { Canary: 1, MaxParallel: 1, AutoPromote: true } };
const after = (name: string) => ({ Meta: { steppe_update_after: name } });
const WORKER = { Name: 'worker', Count: 2, Update: { MaxParallel: 1 }, ...after('front') };

/** The workers come first, so that the order of the file does not help. */
const version = (User: string, workers: readonly object[] = [{}], front: object = {}) =>
  jobOf({
    TaskGroups: [...workers.map((each) => ({ ...WORKER, ...each })), { ...CANARY, ...front }].map((each) =>
      groupOf(each, { User }),
    ),
  });

const workersOf = (harness: SchedulerHarness) => harness.live().filter(({ taskGroup }) => taskGroup !== 'front');
const versionsOf = (harness: SchedulerHarness) => workersOf(harness).map(({ jobVersion }) => jobVersion);

async function settle(harness: SchedulerHarness): Promise<void> {
  for (let round = 0; round < 6; round += 1) {
    await harness.process();
    harness.judge(harness.live().filter(({ deploymentStatus }) => deploymentStatus?.healthy === undefined));
  }
}

async function updating(workers?: readonly object[], front?: object) {
  const harness = new SchedulerHarness({ nodes: 4 });
  harness.job(version('a'));
  await settle(harness);
  const before = workersOf(harness);
  const job = harness.job(version('b', workers, front));
  await settle(harness);
  return { harness, before, job };
}

const CHANGES: [string, object[], number][] = [
  ['changes', [{}], 2],
  ['grows', [{ Count: 3 }], 3],
  ['shrinks', [{ Count: 1 }], 1],
  ['gets a count of 0', [{ Count: 0 }], 0],
  ['is renamed', [{ Name: 'mailer' }], 2],
  ['has no rolling update', [{ Update: { MaxParallel: 0 } }], 2],
  ['has a follower', [{ Name: 'mailer', ...after('worker') }, {}], 4],
];

test.each(CHANGES)('a group that %s waits for the promotion, without a deadline', async (_, workers, count) => {
  const { harness, before } = await updating(workers);
  expect([before.length, workersOf(harness)]).toEqual([2, before]);
  expect(Object.keys(harness.deployment()?.taskGroups ?? {})).toEqual(['front']);
  harness.promote();
  await settle(harness);
  expect(versionsOf(harness)).toEqual(Array.from({ length: count }, () => 1));
  expect(harness.region.deployments().map(({ status }) => status)).toEqual(['successful', 'successful']);
});

test.each(CHANGES)('a group that %s outlasts a failed canary and the revert', async (_, workers) => {
  const { harness, before } = await updating(workers);
  harness.change({ status: 'failed' });
  await settle(harness);
  expect(workersOf(harness)).toEqual(before);
  harness.job(version('a'));
  await settle(harness);
  expect(workersOf(harness).map(({ id }) => id)).toEqual(before.map(({ id }) => id));
});

test('failed and lost allocations are replaced with their old version', async () => {
  const { harness, before } = await updating([{ Count: 3 }]);
  const [failed, lost] = before as [Allocation, Allocation];
  harness.end([failed], 'failed');
  harness.node(lost.nodeId, { status: 'down' });
  await harness.process();
  await pass(harness, 60_000);
  expect(workersOf(harness)).toMatchObject(before.map(({ id }) => ({ previousAllocation: id, jobVersion: 0 })));
});

test.each([
  ['no canaries', {}, { Update: { MaxParallel: 1 } }],
  ['a count of 0', {}, { Count: 0 }],
  ['an unknown name', after('back'), {}],
  ['a circle', {}, after('worker')],
])('nothing waits with %s', async (_, worker, front) => {
  expect(versionsOf((await updating([worker], front)).harness)).toEqual([1, 1]);
});

test('a promotion during a pause does not end the deployment', async () => {
  const { harness } = await updating();
  harness.change({ status: 'paused' });
  harness.promote();
  await settle(harness);
  expect([harness.deployment()?.status, versionsOf(harness)]).toEqual(['paused', [0, 0]]);
});

test('canaries of the waiting group are promoted in turn, even if the first ones are gone', async () => {
  const { harness, job } = await updating([CANARY]);
  harness.promote();
  await settle(harness);
  const deployment = harness.deployment() as Deployment;
  expect(deployment.statusDescription).toContain('pending automatic promotion');
  const view = { job, deployment, allocations: workersOf(harness), versions: [], evaluations: [] };
  expect(automaticPromotion(view, 0)?.deployment?.taskGroups['worker']?.promoted).toBe(true);
});

test.each([
  [true, 500, ['worker']],
  [true, 3, []],
  [false, 500, []],
])('only a dry run (%s) looks for room for %i waiting allocations', async (annotatePlan, Count, groups) => {
  const { harness } = await updating();
  harness.job(version('c', [{ Count }]));
  const { failedTgAllocs } = await harness.process({ annotatePlan });
  expect([Object.keys(failedTgAllocs), versionsOf(harness)]).toEqual([groups, [0, 0]]);
});
