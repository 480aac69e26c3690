import { describe, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const MIGRATE = { migrate: true, reschedule: false, forceReschedule: false, noShutdownDelay: false };
const POLICY = { Unlimited: true, Delay: 5_000_000_000, DelayFunction: 'constant' };

/** The job `web` in the version that the user name stands for. */
const version = (user: string, count: number, update: object = {}, group: object = {}) =>
  jobOf({
    TaskGroups: [
      groupOf({ Count: count, Update: update, ...group }, { User: user, Resources: { CPU: 100, MemoryMB: 64 } }),
    ],
  });

/** A harness whose job has been deployed successfully. */
async function deployed(job = version('a', 3), nodes = 4) {
  const harness = new SchedulerHarness({ nodes });
  harness.job(job);
  await harness.process();
  harness.judge(harness.live());
  await harness.process({ triggeredBy: 'deployment-watcher' });
  return harness;
}

const versions = (harness: SchedulerHarness): string =>
  harness
    .live()
    .map(({ jobVersion }) => jobVersion)
    .toSorted((a, b) => a - b)
    .join(' ');
const ofVersion = (harness: SchedulerHarness, jobVersion: number): readonly Allocation[] =>
  harness.live().filter((each) => each.jobVersion === jobVersion);
const next = (harness: SchedulerHarness) => harness.process({ triggeredBy: 'deployment-watcher' });

describe('the first deployment', () => {
  test('places everything at once, and makes the version stable when all allocations are healthy', async () => {
    const harness = new SchedulerHarness({ nodes: 2 });
    harness.job(version('a', 3, { Canary: 1 }));
    const done = await harness.process({ priority: 80 });
    const deployment = harness.deployment();
    expect(deployment).toMatchObject({
      jobId: 'web',
      jobVersion: 0,
      status: 'running',
      statusDescription: 'Deployment is running',
      evalPriority: 80,
      taskGroups: { front: { desiredTotal: 3, placedAllocs: 3, desiredCanaries: 0, placedCanaries: [] } },
    });
    expect(done.deploymentId).toBe(deployment?.id);
    expect(harness.live().map(({ deploymentId }) => deploymentId)).toEqual(Array(3).fill(deployment?.id));
    harness.judge(harness.live().slice(1));
    await next(harness);
    expect(harness.deployment()?.status).toBe('running');
    harness.judge(harness.live().slice(0, 1));
    expect(await next(harness)).toMatchObject({ deploymentId: deployment?.id });
    expect(harness.deployment()).toMatchObject({
      status: 'successful',
      statusDescription: 'Deployment completed successfully',
    });
    expect(harness.region.state().job('default', 'web')?.stable).toBe(true);
  });

  test('exists even if there is no room yet, and its time runs', async () => {
    const harness = new SchedulerHarness();
    harness.job(version('a', 1));
    await harness.process();
    const deployment = harness.deployment();
    expect(deployment?.taskGroups['front']).toMatchObject({ desiredTotal: 1, placedAllocs: 0 });
    expect(deployment?.taskGroups['front']?.requireProgressByMs).toBeGreaterThan(harness.clock.now());
    harness.node('new');
    await harness.process({ triggeredBy: 'queued-allocs' });
    expect(harness.deployment()).toMatchObject({
      id: deployment?.id,
      taskGroups: { front: { placedAllocs: 1, requireProgressByMs: harness.clock.now() + 600_000 } },
    });
  });

  test.each(['service', 'batch'])('is not made without a limit on updates, for a %s job', async (Type) => {
    const harness = new SchedulerHarness({ nodes: 1 });
    harness.job(jobOf({ Type, TaskGroups: [groupOf(Type === 'batch' ? {} : { Update: { MaxParallel: 0 } })] }));
    expect(await harness.process({ type: Type })).toMatchObject({ deploymentId: '' });
    expect([harness.deployment(), harness.live()[0]?.deploymentId]).toEqual([undefined, '']);
  });
});

describe('a destructive update', () => {
  test('replaces max_parallel allocations, then as many as have become healthy, and none after a failure', async () => {
    const update = { MaxParallel: 4 };
    const harness = await deployed(version('a', 10, update));
    harness.job(version('b', 10, update));
    const done = await harness.process();
    expect(versions(harness)).toBe('0 0 0 0 0 0 1 1 1 1');
    expect(harness.deployment()?.taskGroups['front']).toMatchObject({ desiredTotal: 10, placedAllocs: 4 });
    expect(done.planAnnotations?.desiredTgUpdates['front']).toMatchObject({ DestructiveUpdate: 4, Ignore: 6 });
    expect(ofVersion(harness, 1).map(({ name }) => name)).toEqual([0, 1, 2, 3].map((i) => `web.front[${i}]`));
    harness.judge(ofVersion(harness, 1).slice(0, 3));
    await next(harness);
    expect(ofVersion(harness, 1)).toHaveLength(7);
    harness.judge(ofVersion(harness, 1).slice(-1), false);
    const plans = harness.plans.length;
    await next(harness);
    expect(harness.plans).toHaveLength(plans);
  });

  test('goes on to the end, which makes the version stable', async () => {
    const harness = await deployed();
    harness.job(version('b', 3));
    await harness.process();
    for (const left of ['0 0 1', '0 1 1', '1 1 1']) {
      expect(versions(harness)).toBe(left);
      harness.judge(ofVersion(harness, 1).filter(({ deploymentStatus }) => deploymentStatus === undefined));
      await next(harness);
    }
    expect(harness.deployment()).toMatchObject({ jobVersion: 1, status: 'successful' });
    expect(harness.region.deployments()).toHaveLength(2);
  });

  test('counts the allocations that it adds', async () => {
    const harness = await deployed(version('a', 2));
    harness.job(version('b', 4));
    await harness.process();
    expect(versions(harness)).toBe('0 0 1 1');
    expect(harness.live().map(({ name }) => name)).toEqual([0, 1, 2, 3].map((i) => `web.front[${i}]`));
    expect(harness.deployment()?.taskGroups['front']).toMatchObject({ desiredTotal: 4, placedAllocs: 2 });
  });

  test('does not count allocations that migrate, but waits for their health afterwards', async () => {
    const update = { MaxParallel: 2 };
    const harness = await deployed(version('a', 8, update), 6);
    harness.job(version('b', 8, update));
    await harness.process();
    harness.judge(ofVersion(harness, 1));
    const migrating = ofVersion(harness, 0).slice(-2);
    harness.report(migrating, { desiredTransition: MIGRATE });
    await harness.process({ triggeredBy: 'node-drain' });
    expect(harness.live()).toHaveLength(8);
    expect(ofVersion(harness, 1)).toHaveLength(6);
    const plans = harness.plans.length;
    await next(harness);
    expect(harness.plans).toHaveLength(plans);
  });

  test('gives way to a newer version, which keeps what differs only in place', async () => {
    const harness = await deployed();
    harness.job(version('b', 3));
    await harness.process();
    const [first] = ofVersion(harness, 1);
    harness.job(version('b', 2));
    await harness.process();
    const [newest, cancelled] = harness.region.state().deploymentsOfJob('default', 'web');
    expect(cancelled).toMatchObject({
      status: 'cancelled',
      statusDescription: 'Cancelled due to newer version of job',
    });
    expect(newest).toMatchObject({ jobVersion: 2, taskGroups: { front: { desiredTotal: 2, placedAllocs: 1 } } });
    // It is not healthy yet, so the other one must keep running.
    expect(ofVersion(harness, 2).map(({ id }) => id)).toEqual([first?.id]);
    expect(harness.live()).toHaveLength(2);
  });

  test('ends when the job is stopped, in the same plan', async () => {
    const harness = await deployed();
    harness.job(version('b', 3));
    await harness.process();
    harness.job({ ...version('b', 3), stop: true });
    const plans = harness.plans.length;
    const done = await harness.process({ triggeredBy: 'job-deregister' });
    expect(harness.plans).toHaveLength(plans + 1);
    expect(harness.live()).toEqual([]);
    expect(harness.deployment()).toMatchObject({
      id: done.deploymentId,
      status: 'cancelled',
      statusDescription: 'Cancelled because job is stopped',
    });
  });
});

describe('an update in place', () => {
  test('changes all allocations at once, and asks for their health again', async () => {
    const harness = await deployed();
    harness.report(harness.live(), { desiredTransition: { ...MIGRATE, migrate: false, reschedule: true } });
    harness.job(version('a', 3, {}, { RestartPolicy: { Attempts: 0, Mode: 'fail' } }));
    await harness.process();
    const deployment = harness.deployment();
    expect(deployment).toMatchObject({ jobVersion: 1, taskGroups: { front: { desiredTotal: 3, placedAllocs: 3 } } });
    for (const each of harness.live()) {
      expect(each).toMatchObject({
        jobVersion: 1,
        deploymentId: deployment?.id,
        desiredTransition: { reschedule: false },
      });
      expect(each.deploymentStatus).toBeUndefined();
    }
    harness.judge(harness.live());
    await next(harness);
    expect(harness.deployment()?.status).toBe('successful');
  });

  test('includes groups that have not changed', async () => {
    const groups = (user: string) => [groupOf({}, { User: user }), groupOf({ Name: 'back' })];
    const harness = await deployed(jobOf({ TaskGroups: groups('a') }));
    harness.job(jobOf({ TaskGroups: groups('b') }));
    await harness.process();
    expect(harness.deployment()?.taskGroups).toMatchObject({ back: { placedAllocs: 1 }, front: { placedAllocs: 1 } });
  });

  test('excludes groups without a limit, which are replaced at once', async () => {
    const groups = (User: string) => [
      groupOf({ Count: 2 }, { User }),
      groupOf({ Name: 'back', Count: 2, Update: { MaxParallel: 0 } }, { User }),
    ];
    const harness = await deployed(jobOf({ TaskGroups: groups('a') }));
    harness.job(jobOf({ TaskGroups: groups('b') }));
    await harness.process();
    expect(versions(harness)).toBe('0 1 1 1');
    expect(Object.keys(harness.deployment()?.taskGroups ?? {})).toEqual(['front']);
    expect(ofVersion(harness, 1).filter(({ deploymentId }) => deploymentId !== '')).toHaveLength(1);
  });
});

describe('without a new version', () => {
  test.each([
    ['the job is registered again', () => undefined],
    [
      'an allocation is stopped by request',
      (harness: SchedulerHarness) => harness.report(harness.live().slice(0, 1), { desiredTransition: MIGRATE }),
    ],
    ['a node is lost', (harness: SchedulerHarness) => void harness.node('node-0', { status: 'down' })],
    ['an allocation fails', (harness: SchedulerHarness) => harness.end(harness.live().slice(0, 1), 'failed', 60_000)],
  ])('makes no deployment when %s', async (_, happens) => {
    const harness = await deployed(version('a', 3, {}, { ReschedulePolicy: POLICY }));
    happens(harness);
    const done = await harness.process();
    expect(harness.live()).toHaveLength(3);
    expect(harness.region.deployments()).toHaveLength(1);
    expect(done.deploymentId).toBe(harness.deployment()?.id);
    expect(harness.live().filter(({ deploymentId }) => deploymentId === '').length).toBeLessThanOrEqual(1);
  });
});

describe('while a deployment', () => {
  const updating = async (count = 3) => {
    const harness = await deployed(version('a', count, {}, { ReschedulePolicy: POLICY }));
    harness.job(version('b', count, {}, { ReschedulePolicy: POLICY }));
    await harness.process();
    return harness;
  };

  test('runs, replaces a failed allocation only after its failure was noted, and after the delay', async () => {
    const harness = await updating();
    const failed = ofVersion(harness, 1);
    harness.end(failed, 'failed');
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect([harness.live().length, harness.created]).toEqual([2, []]);
    harness.report(ofNow(harness, failed), { desiredTransition: { ...MIGRATE, migrate: false, reschedule: true } });
    await next(harness);
    const [followUp] = harness.created;
    expect(followUp).toMatchObject({ triggeredBy: 'alloc-reschedule' });
    await harness.clock.advance(5_000);
    await harness.process({ ...followUp });
    expect(ofVersion(harness, 1)).toMatchObject([{ previousAllocation: failed[0]?.id, jobVersion: 1 }]);
    expect(harness.deployment()?.taskGroups['front']?.placedAllocs).toBe(2);
  });

  test('runs, replaces an allocation that fails after it was healthy by its policy alone', async () => {
    const harness = await updating();
    harness.judge(ofVersion(harness, 1));
    const [failed] = ofVersion(harness, 1);
    harness.end(ofVersion(harness, 1), 'failed', 60_000);
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect(ofVersion(harness, 1)).toContainEqual(expect.objectContaining({ previousAllocation: failed?.id }));
  });

  test('runs, goes on if a node returns and the replacement of its allocation has failed', async () => {
    const job = (user: string) => version(user, 2, {}, { Disconnect: { LostAfter: 60_000_000_000 } });
    const harness = await deployed(job('a'));
    harness.job(job('b'));
    await harness.process();
    harness.judge(ofVersion(harness, 1));
    const [old] = ofVersion(harness, 0) as [Allocation];
    harness.node(old.nodeId, { status: 'disconnected' });
    await harness.process({ triggeredBy: 'node-update' });
    const replacement = harness.live().filter(({ previousAllocation }) => previousAllocation === old.id);
    harness.end(replacement, 'failed');
    harness.node(old.nodeId, { status: 'ready' });
    harness.report(
      harness.live().filter(({ clientStatus }) => clientStatus === 'unknown'),
      { clientStatus: 'running' },
    );
    await harness.process({ triggeredBy: 'reconnect' });
    await next(harness);
    expect(versions(harness)).toBe('1 1');
  });

  test('has an unhealthy allocation, migrates the others in their old version', async () => {
    const harness = await updating();
    harness.judge(ofVersion(harness, 1), false);
    harness.report(ofVersion(harness, 0), { desiredTransition: MIGRATE });
    await harness.process({ triggeredBy: 'node-drain' });
    expect(versions(harness)).toBe('0 0 1');
  });

  test('is paused, replaces lost and migrating allocations but updates none', async () => {
    const harness = await updating();
    harness.judge(ofVersion(harness, 1));
    harness.change({ status: 'paused' });
    await next(harness);
    expect(versions(harness)).toBe('0 0 1');
    const [lost, migrating] = ofVersion(harness, 0) as [Allocation, Allocation];
    harness.report([migrating], { desiredTransition: MIGRATE });
    harness.node(lost.nodeId, { status: 'down' });
    await harness.process({ triggeredBy: 'node-update' });
    expect(versions(harness)).toBe('0 0 1');
    harness.change({ status: 'running' });
    for (let round = 0; round < 3; round += 1) {
      harness.judge(ofVersion(harness, 1).filter(({ deploymentStatus }) => deploymentStatus === undefined));
      await next(harness);
    }
    expect(harness.deployment()?.status).toBe('successful');
  });

  test('is paused, places what was lost as soon as there is room', async () => {
    const harness = await updating();
    harness.change({ status: 'paused' });
    for (const { id } of harness.region.state().nodes()) harness.node(id, { status: 'down' });
    await harness.process({ triggeredBy: 'node-update' });
    expect(harness.live()).toEqual([]);
    harness.node('new');
    await harness.process({ triggeredBy: 'queued-allocs' });
    expect(harness.live()).toHaveLength(3);
  });

  test('has failed, replaces nothing that failed in it until there is a new version or a request', async () => {
    const harness = await updating();
    const [first] = ofVersion(harness, 1) as [Allocation];
    harness.change({ status: 'failed' });
    harness.end([first], 'failed', 60_000);
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect(versions(harness)).toBe('0 0');
    harness.report(ofNow(harness, [first]), {
      desiredTransition: { ...MIGRATE, migrate: false, forceReschedule: true },
    });
    await harness.process();
    expect(versions(harness)).toBe('0 0 1');
    expect(ofVersion(harness, 1)[0]?.deploymentId).toBe('');
  });

  test('has failed, lets the next version replace what failed even if it differs only in place', async () => {
    const harness = await updating(1);
    harness.end(harness.live(), 'failed');
    harness.change({ status: 'failed' });
    harness.job(version('b', 1, { MaxParallel: 2 }, { ReschedulePolicy: { Attempts: 0 } }));
    await harness.process();
    expect(harness.live()).toMatchObject([{ jobVersion: 2, deploymentId: harness.deployment()?.id }]);
  });
});

test('a job that was purged and registered again has its own first deployment', async () => {
  const harness = await deployed();
  harness.region.purgeJob('default', 'web');
  await harness.process({ triggeredBy: 'job-deregister' });
  harness.job(version('a', 3));
  await harness.process();
  expect(harness.region.deployments()).toMatchObject([{ jobVersion: 0, taskGroups: { front: { placedAllocs: 3 } } }]);
});

/** The current state of allocations. */
const ofNow = (harness: SchedulerHarness, allocations: readonly Allocation[]): readonly Allocation[] =>
  harness.allocations().filter(({ id }) => allocations.some((each) => each.id === id));
