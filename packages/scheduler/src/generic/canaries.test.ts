import { describe, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const TRANSITION = { migrate: false, reschedule: false, forceReschedule: false, noShutdownDelay: false };
const POLICY = { Unlimited: true, Delay: 5_000_000_000, DelayFunction: 'constant' };

const version = (user: string, Count: number, Update: object, group: object = {}) =>
  jobOf({ TaskGroups: [groupOf({ Count, Update, ...group }, { User: user, Resources: { CPU: 100, MemoryMB: 64 } })] });

/** A harness with a healthy first version, and canaries of the second one. */
async function canarying(count: number, update: object, group: object = {}, nextCount = count) {
  const harness = new SchedulerHarness({ nodes: 4 });
  harness.job(version('a', count, update, group));
  await harness.process();
  harness.judge(harness.live());
  await harness.process({ triggeredBy: 'deployment-watcher' });
  harness.job(version('b', nextCount, update, group));
  await harness.process();
  return harness;
}

const next = (harness: SchedulerHarness) => harness.process({ triggeredBy: 'deployment-watcher' });
const namesOf = (harness: SchedulerHarness, jobVersion: number): readonly string[] =>
  harness
    .live()
    .filter((each) => each.jobVersion === jobVersion)
    .map(({ name }) => name.slice('web.front'.length));
const canariesOf = (harness: SchedulerHarness): readonly Allocation[] =>
  harness.live().filter(({ deploymentStatus }) => deploymentStatus?.canary === true);

describe('canaries', () => {
  test('run beside the old allocations, with their names, until they are promoted', async () => {
    const harness = await canarying(10, { Canary: 2, MaxParallel: 3 });
    expect([namesOf(harness, 0).length, namesOf(harness, 1)]).toEqual([10, ['[0]', '[1]']]);
    expect(harness.deployment()).toMatchObject({
      statusDescription: 'Deployment is running but requires manual promotion',
      taskGroups: { front: { desiredTotal: 10, placedAllocs: 2, desiredCanaries: 2, promoted: false } },
    });
    expect(harness.deployment()?.taskGroups['front']?.placedCanaries).toEqual(canariesOf(harness).map(({ id }) => id));
    harness.judge(canariesOf(harness));
    const plans = harness.plans.length;
    await harness.clock.advance(1_200_000);
    await next(harness);
    expect(harness.plans).toHaveLength(plans);
    harness.promote();
    await next(harness);
    expect(namesOf(harness, 0)).toEqual(['[5]', '[6]', '[7]', '[8]', '[9]']);
    expect(namesOf(harness, 1)).toEqual(['[0]', '[1]', '[2]', '[3]', '[4]']);
  });

  test('keep the old count until they are promoted', async () => {
    const harness = await canarying(4, { Canary: 1, MaxParallel: 1 }, {}, 2);
    expect([namesOf(harness, 0).length, harness.deployment()?.taskGroups['front']?.desiredTotal]).toEqual([4, 2]);
    harness.judge(canariesOf(harness));
    harness.promote();
    await next(harness);
    expect([namesOf(harness, 0), namesOf(harness, 1)]).toEqual([[], ['[0]', '[1]']]);
    harness.judge(harness.live().filter(({ deploymentStatus }) => deploymentStatus?.healthy === undefined));
    await next(harness);
    expect(harness.deployment()?.status).toBe('successful');
  });

  test('that fail leave the old count in force, also when a node is lost', async () => {
    const harness = await canarying(4, { Canary: 1, MaxParallel: 1 }, {}, 2);
    harness.change({ status: 'failed' });
    harness.node(harness.live().find(({ name }) => name.endsWith('[3]'))?.nodeId ?? '', { status: 'down' });
    await next(harness);
    expect([namesOf(harness, 0).toSorted(), namesOf(harness, 1)]).toEqual([['[0]', '[1]', '[2]', '[3]'], []]);
  });

  test('are placed in several plans if there are more than allocations', async () => {
    const harness = await canarying(3, { Canary: 5, MaxParallel: 1 });
    expect(namesOf(harness, 1)).toEqual(['[0]', '[1]', '[2]']);
    harness.judge(canariesOf(harness));
    await next(harness);
    expect(namesOf(harness, 1)).toEqual(['[0]', '[1]', '[2]', '[3]', '[4]']);
    harness.judge(canariesOf(harness).slice(3));
    harness.promote();
    await next(harness);
    expect([namesOf(harness, 0), namesOf(harness, 1)]).toEqual([[], ['[0]', '[1]', '[2]']]);
    expect(harness.deployment()?.status).toBe('successful');
  });

  test('replace all old allocations in one plan if there are as many', async () => {
    const harness = await canarying(2, { Canary: 2, MaxParallel: 1, AutoPromote: true });
    expect(harness.deployment()?.statusDescription).toBe('Deployment is running pending automatic promotion');
    harness.judge(canariesOf(harness));
    harness.promote();
    await next(harness);
    expect([namesOf(harness, 0), namesOf(harness, 1)]).toEqual([[], ['[0]', '[1]']]);
    expect(harness.deployment()?.status).toBe('successful');
    expect(harness.allocations()[0]?.desiredDescription).toBe('alloc not needed due to job update');
  });

  test('need a person if not every group promotes them itself', async () => {
    const groups = (User: string) =>
      ['front', 'back'].map((Name) =>
        groupOf({ Name, Update: { Canary: 1, AutoPromote: Name === 'front' } }, { User }),
      );
    const harness = new SchedulerHarness({ nodes: 4 });
    harness.job(jobOf({ TaskGroups: groups('a') }));
    await harness.process();
    harness.job(jobOf({ TaskGroups: groups('b') }));
    await harness.process();
    expect(harness.deployment()?.statusDescription).toMatch('requires manual promotion');
  });

  test('come before missing allocations, which get free names after the promotion', async () => {
    const update = { Canary: 1, MaxParallel: 2 };
    const harness = await canarying(2, update);
    harness.job(version('c', 4, update));
    await harness.process();
    expect([namesOf(harness, 0), namesOf(harness, 1), namesOf(harness, 2)]).toEqual([['[0]', '[1]'], [], ['[0]']]);
    harness.judge(canariesOf(harness));
    harness.promote();
    await next(harness);
    expect([namesOf(harness, 0), namesOf(harness, 2)]).toEqual([['[1]'], ['[0]', '[2]', '[3]']]);
    harness.judge(harness.live().filter(({ deploymentStatus }) => deploymentStatus === undefined));
    await next(harness);
    expect(namesOf(harness, 2)).toEqual(['[0]', '[1]', '[2]', '[3]']);
  });

  test('are not made when only the count grows', async () => {
    const update = { Canary: 1, MaxParallel: 1 };
    const harness = await canarying(2, { ...update, MaxParallel: 0 });
    harness.job(version('b', 3, update));
    await harness.process();
    expect(canariesOf(harness)).toEqual([]);
    expect(namesOf(harness, 2)).toEqual(['[0]', '[1]', '[2]']);
    expect(harness.deployment()?.taskGroups['front']).toMatchObject({ desiredTotal: 3, desiredCanaries: 0 });
  });

  test('are stopped when a newer version comes, and when the job returns to the earlier one', async () => {
    const update = { Canary: 1, MaxParallel: 1 };
    const harness = await canarying(2, update);
    harness.job(version('c', 2, update));
    await harness.process();
    expect([namesOf(harness, 0), namesOf(harness, 1), namesOf(harness, 2)]).toEqual([['[0]', '[1]'], [], ['[0]']]);
    harness.job(version('a', 2, update));
    await harness.process();
    expect([namesOf(harness, 2), namesOf(harness, 3)]).toEqual([[], ['[0]', '[1]']]);
    expect(harness.deployment()?.taskGroups['front']).toMatchObject({ desiredCanaries: 0, placedAllocs: 2 });
  });

  test.each(['running', 'failed'])(
    'are stopped when their deployment has failed, also the one that is %s',
    async (clientStatus) => {
      const harness = await canarying(3, { Canary: 2, MaxParallel: 1 });
      const [canary] = canariesOf(harness) as [Allocation];
      if (clientStatus === 'failed') harness.end([canary], 'failed');
      harness.change({ status: 'failed' });
      await next(harness);
      expect([namesOf(harness, 0), namesOf(harness, 1)]).toEqual([['[0]', '[1]', '[2]'], []]);
      expect(harness.allocations().find(({ id }) => id === canary.id)).toMatchObject({
        desiredStatus: 'stop',
        desiredDescription: 'alloc not needed due to job update',
      });
    },
  );

  test('are replaced by canaries when they fail, and when their node is lost', async () => {
    const harness = await canarying(3, { Canary: 1, MaxParallel: 1 }, { ReschedulePolicy: POLICY });
    const [first] = canariesOf(harness) as [Allocation];
    harness.end([first], 'failed', 10_000);
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect(canariesOf(harness)).toEqual([]);
    const failed = harness.allocations().filter(({ id }) => id === first.id);
    harness.report(failed, { desiredTransition: { ...TRANSITION, reschedule: true } });
    await next(harness);
    const [second] = canariesOf(harness) as [Allocation];
    expect(second).toMatchObject({ previousAllocation: first.id, name: first.name });
    harness.node(second.nodeId, { status: 'down' });
    await harness.process({ triggeredBy: 'node-update' });
    const [third] = canariesOf(harness) as [Allocation];
    expect(harness.deployment()?.taskGroups['front']?.placedCanaries).toEqual([first.id, second.id, third.id]);
    expect(namesOf(harness, 1)).toHaveLength(1);
  });

  test('are as many as asked for when a disconnected node returns with one', async () => {
    const harness = await canarying(2, { Canary: 1 }, { Disconnect: { LostAfter: 60_000_000_000 } });
    const [first] = canariesOf(harness) as [Allocation];
    harness.node(first.nodeId, { status: 'disconnected' });
    await harness.process({ triggeredBy: 'node-update' });
    await harness.clock.advance(30_000);
    await harness.process({ triggeredBy: 'alloc-reschedule' });
    expect(canariesOf(harness)).toHaveLength(2);
    harness.node(first.nodeId, { status: 'ready' });
    harness.report(
      harness.live().filter(({ clientStatus }) => clientStatus === 'unknown'),
      { clientStatus: 'running' },
    );
    await harness.process({ triggeredBy: 'reconnect' });
    expect(canariesOf(harness)).toHaveLength(1);
  });

  test('wait while there is no room for them', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    const job = (CPU: number) =>
      jobOf({ TaskGroups: [groupOf({ Update: { Canary: 1 } }, { Resources: { CPU, MemoryMB: 64 } })] });
    harness.job(job(100));
    await harness.process();
    harness.job(job(9_000));
    const done = await harness.process();
    expect(done).toMatchObject({ queuedAllocations: { front: 1 }, deploymentId: harness.deployment()?.id });
    expect(done.planAnnotations?.desiredTgUpdates['front']).toMatchObject({ Canary: 1, Ignore: 1 });
    expect(harness.created).toMatchObject([{ status: 'blocked' }]);
    expect(harness.deployment()?.taskGroups['front']).toMatchObject({ desiredCanaries: 1, placedAllocs: 0 });
  });
});

describe('while canaries wait for promotion', () => {
  const leaving: readonly (readonly [string, (harness: SchedulerHarness, old: Allocation) => void])[] = [
    ['migrates', (harness, old) => harness.report([old], { desiredTransition: { ...TRANSITION, migrate: true } })],
    ['fails', (harness, old) => harness.end([old], 'failed', 10_000)],
    ['is lost', (harness, old) => void harness.node(old.nodeId, { status: 'down' })],
  ];
  test.each(leaving)('an old allocation that %s is replaced by one of the old version', async (_, happens) => {
    const harness = await canarying(2, { Canary: 1, MaxParallel: 1 }, { ReschedulePolicy: POLICY });
    harness.judge(canariesOf(harness));
    const [first, second] = harness.region.deployments();
    const [canary] = canariesOf(harness) as [Allocation];
    const isElsewhere = ({ jobVersion, nodeId }: Allocation): boolean => jobVersion === 0 && nodeId !== canary.nodeId;
    const old = harness.live().find(isElsewhere) as Allocation;
    happens(harness, old);
    const done = await harness.process({ triggeredBy: 'node-drain' });
    expect(done.deploymentId).toBe(second?.id);
    expect([namesOf(harness, 0), namesOf(harness, 1)]).toEqual([['[0]', '[1]'], ['[0]']]);
    const replacement = harness.live().find(({ previousAllocation }) => previousAllocation === old.id);
    expect(replacement).toMatchObject({ name: old.name, jobVersion: 0, deploymentId: first?.id });
    expect(harness.region.deployments()[0]?.taskGroups['front']?.placedAllocs).toBe(3);
    harness.promote();
    await next(harness);
    expect([namesOf(harness, 0), namesOf(harness, 1)]).toEqual([[], ['[0]', '[1]']]);
  });
});
