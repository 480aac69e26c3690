import { describe, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const systemJob = (group: object = {}, job: object = {}, task: object = {}) =>
  jobOf({ Type: 'system', ...job, TaskGroups: [groupOf(group, task)] });
const nodesOf = (allocations: readonly Allocation[]) => allocations.map(({ nodeId }) => nodeId).toSorted();
const LARGE = { Resources: { CPU: 3_000, MemoryMB: 256 } };

async function running(job = systemJob(), nodes = 3) {
  const harness = new SchedulerHarness({ nodes });
  harness.job(job);
  await harness.process({ type: job.type });
  harness.judge(harness.allocations());
  if (harness.deployment() !== undefined) await harness.process({ type: job.type });
  return harness;
}

describe('SystemScheduler', () => {
  test('places what the job asks for on every node', async () => {
    const harness = await running(systemJob({ Count: 2 }));
    expect(nodesOf(harness.live())).toEqual(['node-0', 'node-0', 'node-1', 'node-1', 'node-2', 'node-2']);
    expect(new Set(harness.live().map(({ name }) => name))).toEqual(new Set(['web.front[0]', 'web.front[1]']));
  });

  test.each<[string, object, object, readonly string[]]>([
    [
      'a constraint',
      { Constraints: [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: 'node-0' }] },
      {},
      ['node-0'],
    ],
    ['a driver', {}, { Driver: 'exec' }, ['node-0']],
    ['a driver that no node has', {}, { Driver: 'typo' }, ['node-0', 'node-1', 'node-2']],
  ])('leaves the nodes that a new version excludes: %s', async (_, group, task, left) => {
    const harness = await running();
    const driver = { attributes: {}, detected: true, healthy: true, healthDescription: '', updateTimeMs: 0 };
    harness.node('node-0', { drivers: { exec: driver, raw_exec: driver }, computedClass: 'v1:exec' });
    harness.node('node-2', { schedulingEligibility: 'ineligible' });
    harness.job(systemJob(group, {}, task));
    await harness.process({ type: 'system' });
    expect(nodesOf(harness.live())).toEqual(left);
  });

  test('returns to the nodes that a rejected version has excluded', async () => {
    const harness = await running(systemJob(), 2);
    harness.job(systemJob({ Constraints: [{ LTarget: '${node.unique.name}', Operand: '=', RTarget: 'node-0' }] }));
    await harness.process({ type: 'system' });
    harness.change({ status: 'failed' });
    for (let times = 0; times < 2; times += 1) await harness.process({ type: 'system' });
    expect(harness.live().find(({ nodeId }) => nodeId === 'node-1')?.jobVersion).toBe(0);
  });

  test('does not name the previous deployment if a new version fits no node', async () => {
    const harness = await running();
    harness.job(systemJob({ Constraints: [{ LTarget: '${attr.kernel.name}', Operand: '=', RTarget: 'linxu' }] }));
    expect(await harness.process({ type: 'system' })).toMatchObject({
      deploymentId: '',
      failedTgAllocs: { front: {} },
    });
  });

  test('replaces a failed allocation after a delay, or at once on request', async () => {
    const harness = await running(systemJob(), 1);
    harness.report(harness.live(), { clientStatus: 'failed', modifyTimeMs: harness.clock.now() });
    await harness.process({ type: 'system', triggeredBy: 'alloc-failure' });
    await harness.process({ type: 'system', triggeredBy: 'node-update' });
    expect(harness.live()).toEqual([]);
    expect(harness.created).toMatchObject([
      { triggeredBy: 'alloc-reschedule', waitUntilMs: harness.clock.now() + 30_000 },
    ]);
    await harness.process({ type: 'system', triggeredBy: 'job-register' });
    expect(harness.live()).toHaveLength(1);
  });

  test('treats one unsuitable node as no failure', async () => {
    const harness = new SchedulerHarness({ nodes: 2 });
    harness.node('bare', { drivers: {}, computedClass: 'v1:bare' });
    harness.job(systemJob());
    const done = await harness.process({ type: 'system' });
    expect(nodesOf(harness.live())).toEqual(['node-0', 'node-1']);
    expect(done).toMatchObject({
      status: 'complete',
      failedTgAllocs: {},
      queuedAllocations: { front: 0 },
      blockedEval: '',
    });
  });

  test('fails if no node is suitable', async () => {
    const harness = new SchedulerHarness();
    for (const id of ['a', 'b']) harness.node(id, { drivers: {} });
    harness.job(systemJob());
    const done = await harness.process({ type: 'system' });
    expect(done).toMatchObject({
      status: 'complete',
      queuedAllocations: { front: 0 },
      failedTgAllocs: { front: { nodesEvaluated: 2, nodesFiltered: 2 } },
    });
  });

  test('places an allocation on a new node, and keeps the others', async () => {
    const harness = await running();
    const before = new Set(harness.live().map(({ id }) => id));
    harness.node('new');
    await harness.process({ type: 'system', triggeredBy: 'node-update', nodeId: 'new' });
    expect(harness.live().filter(({ id }) => !before.has(id))).toMatchObject([{ nodeId: 'new' }]);
    expect(harness.live()).toHaveLength(4);
  });

  test('marks allocations on a down node as lost, and does not replace them elsewhere', async () => {
    const harness = await running();
    harness.node('node-1', { status: 'down' });
    await harness.process({ type: 'system', triggeredBy: 'node-update' });
    expect(nodesOf(harness.live())).toEqual(['node-0', 'node-2']);
    expect(harness.allocations().find(({ nodeId }) => nodeId === 'node-1')).toMatchObject({
      clientStatus: 'lost',
      desiredStatus: 'stop',
    });
    harness.node('node-1', { status: 'ready' });
    await harness.process({ type: 'system', triggeredBy: 'node-update' });
    expect(nodesOf(harness.live())).toEqual(['node-0', 'node-1', 'node-2']);
  });

  test('does not repeat completed sysbatch work until the job changes or a user forces it', async () => {
    const harness = await running(systemJob({}, { Type: 'sysbatch' }), 2);
    harness.end(harness.live(), 'complete');
    const nodeEval = { type: 'sysbatch', triggeredBy: 'node-update' as const };
    await harness.process(nodeEval);
    expect(harness.live()).toEqual([]);
    harness.node('new');
    await harness.process(nodeEval);
    expect(nodesOf(harness.live())).toEqual(['new']);
    const [first] = harness.allocations().filter(({ nodeId }) => nodeId === 'node-0') as [Allocation];
    harness.report([first], {
      desiredTransition: { migrate: false, reschedule: false, forceReschedule: true, noShutdownDelay: false },
    });
    await harness.process(nodeEval);
    expect(nodesOf(harness.live())).toEqual(['new', 'node-0']);
    harness.end(harness.live(), 'failed');
    harness.job(systemJob({}, { Type: 'sysbatch', Meta: { run: '2' } }));
    await harness.process({ type: 'sysbatch' });
    expect(harness.live()).toHaveLength(3);
  });

  test('creates a blocked evaluation for each full node', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    for (const id of ['full-1', 'full-2']) {
      harness.node(id, { reserved: { cpuShares: 3_500, memoryMb: 0, diskMb: 0, ports: '' } });
    }
    harness.job(systemJob({}, {}, LARGE));
    const done = await harness.process({ type: 'system' });
    expect(harness.created).toMatchObject([
      { status: 'blocked', nodeId: 'full-1', type: 'system' },
      { status: 'blocked', nodeId: 'full-2', type: 'system' },
    ]);
    expect(done).toMatchObject({
      status: 'complete',
      blockedEval: harness.created[0]?.id,
      queuedAllocations: { front: 2 },
      failedTgAllocs: { front: { dimensionExhausted: { cpu: 1 }, coalescedFailures: 1 } },
    });
    const [first] = harness.created;
    harness.created.length = 0;
    await harness.process({ ...first });
    expect(harness.reblocked).toMatchObject([{ id: first?.id, nodeId: 'full-1' }]);
    expect(harness.created).toMatchObject([{ nodeId: 'full-2' }]);
    harness.node('full-1', { reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' } });
    expect(await harness.process({ ...first })).toMatchObject({ status: 'complete' });
    expect(nodesOf(harness.live())).toEqual(['full-1', 'node-0']);
  });

  test('keeps allocations on an ineligible node, even of an old version, and adds none', async () => {
    const harness = await running(systemJob(), 2);
    harness.node('node-0', { schedulingEligibility: 'ineligible' });
    harness.node('closed', { schedulingEligibility: 'ineligible' });
    harness.job(systemJob({ Update: { MaxParallel: 0 } }, {}, { User: 'other' }));
    await harness.process({ type: 'system' });
    expect(
      harness
        .live()
        .map(({ nodeId, jobVersion }) => `${nodeId} ${jobVersion}`)
        .toSorted(),
    ).toEqual(['node-0 0', 'node-1 1']);
  });

  test('stops allocations on a draining node, and on one that no longer belongs to the job', async () => {
    const harness = await running();
    harness.node('node-0', { datacenter: 'dc2' });
    harness.job(systemJob({}, { Datacenters: ['dc1'] }));
    const draining = harness.live().filter(({ nodeId }) => nodeId === 'node-1');
    harness.node('node-1', { drain: { deadlineMs: 0, ignoreSystemJobs: false, startedAtMs: 0 } });
    harness.report(draining, {
      desiredTransition: { migrate: true, reschedule: false, forceReschedule: false, noShutdownDelay: false },
    });
    await harness.process({ type: 'system', triggeredBy: 'node-drain' });
    expect(nodesOf(harness.live())).toEqual(['node-2']);
    expect(
      Object.fromEntries(harness.allocations().map(({ nodeId, desiredDescription }) => [nodeId, desiredDescription])),
    ).toMatchObject({
      'node-0': 'alloc not needed due to job update',
      'node-1': 'alloc not needed as node is tainted',
    });
  });

  test('links each replacement to the allocation that was stopped for it', async () => {
    const harness = await running(systemJob(), 1);
    for (let round = 0; round < 2; round += 1) {
      const [stopped] = harness.live();
      harness.report(harness.live(), {
        desiredTransition: { migrate: true, reschedule: false, forceReschedule: false, noShutdownDelay: false },
      });
      await harness.process({ type: 'system', triggeredBy: 'alloc-stop' });
      expect(harness.live()).toMatchObject([{ previousAllocation: stopped?.id }]);
    }
  });

  test('updates in place where possible', async () => {
    const harness = await running();
    const ids = harness.live().map(({ id }) => id);
    harness.job(systemJob({}, { Priority: 60 }));
    await harness.process({ type: 'system' });
    expect(harness.live().map(({ id, jobVersion }) => [id, jobVersion])).toEqual(ids.map((id) => [id, 1]));
  });

  test('keeps an allocation if there is no capacity for its new version', async () => {
    const harness = await running(systemJob(), 1);
    harness.job(systemJob({}, {}, { Resources: { CPU: 9_000, MemoryMB: 10 } }));
    await harness.process({ type: 'system' });
    expect(harness.live()).toMatchObject([{ jobVersion: 0 }]);
    expect(harness.created).toMatchObject([{ status: 'blocked', nodeId: 'node-0' }]);
  });

  test('stops everything of a stopped or purged job, whichever scheduler processes it', async () => {
    for (const type of ['system', 'service']) {
      const harness = await running();
      harness.job({ ...systemJob(), stop: true });
      await harness.process({ type, triggeredBy: 'job-deregister' });
      expect(harness.live()).toEqual([]);
    }
  });

  test('ignores jobs of other schedulers', async () => {
    const harness = await running(systemJob(), 2);
    const plans = harness.plans.length;
    expect(await harness.process({ type: 'service', triggeredBy: 'job-deregister' })).toMatchObject({
      status: 'complete',
    });
    expect(harness.plans).toHaveLength(plans);
  });

  test('fails an evaluation whose plans have no effect, and retries it later', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    harness.job(systemJob({}, { Type: 'sysbatch' }));
    harness.answer = () => ({ nodeUpdate: {}, nodeAllocation: {}, rejectedNodes: [], refreshIndex: 0, allocIndex: 0 });
    expect(await harness.process({ type: 'sysbatch' })).toMatchObject({
      status: 'failed',
      statusDescription: 'maximum attempts reached (2)',
    });
    expect(harness.plans).toHaveLength(2);
    expect(harness.created).toMatchObject([{ triggeredBy: 'max-plan-attempts', status: 'blocked' }]);
  });

  test.each([
    ['system', 'periodic-job', 'failed'],
    ['system', 'alloc-failure', 'complete'],
    ['sysbatch', 'periodic-job', 'complete'],
    ['system', 'queued-allocs', 'complete'],
  ] as const)('ends a %s evaluation triggered by %s as %s', async (type, triggeredBy, status) => {
    const harness = new SchedulerHarness();
    harness.job(systemJob({}, { Type: type }));
    expect(await harness.process({ type, triggeredBy })).toMatchObject({ status });
  });

  test('marks allocations as unknown while their disconnected node may return', async () => {
    const harness = await running(systemJob({ Disconnect: { LostAfter: 60_000_000_000 } }), 1);
    harness.node('node-0', { status: 'disconnected' });
    await harness.process({ type: 'system', triggeredBy: 'node-update' });
    expect(harness.allocations()).toMatchObject([{ clientStatus: 'unknown', desiredStatus: 'run' }]);
    await harness.clock.advance(60_000);
    await harness.process({ ...harness.created[0] });
    expect(harness.allocations()).toMatchObject([{ clientStatus: 'lost', desiredStatus: 'stop' }]);
  });
});
