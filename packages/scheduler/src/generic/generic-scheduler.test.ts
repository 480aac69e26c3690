import { describe, expect, test } from '@jest/globals';
import type { Allocation, Job } from '@steppe/domain';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const NO_RESULT = { nodeUpdate: {}, nodeAllocation: {}, rejectedNodes: [], refreshIndex: 1, allocIndex: 0 };
const names = (allocations: readonly Allocation[]): readonly string[] => allocations.map(({ name }) => name);
const withCount = (Count: number, group: object = {}, job: object = {}, task: object = {}) =>
  jobOf({ ...job, TaskGroups: [groupOf({ Count, ...group }, task)] });

/** A harness with a job that is placed, running and healthy. */
async function running(job = withCount(2), nodes = 3) {
  const harness = new SchedulerHarness({ nodes });
  harness.job(job);
  await harness.process({ type: job.type });
  harness.judge(harness.allocations());
  if (harness.deployment() !== undefined) await harness.process({ type: job.type });
  return harness;
}

describe('placing', () => {
  test('places ten allocations on ten equal nodes, named from [0] to [9]', async () => {
    const harness = new SchedulerHarness({ nodes: 10 });
    harness.job(withCount(10));
    const done = await harness.process();
    expect(done).toMatchObject({ status: 'complete', blockedEval: '', queuedAllocations: { front: 0 } });
    expect(names(harness.live())).toEqual(Array.from({ length: 10 }, (_, i) => `web.front[${i}]`));
    expect(harness.live()[0]).toMatchObject({
      desiredStatus: 'run',
      clientStatus: 'pending',
      jobVersion: 0,
      allocatedResources: { tasks: { main: { cpu: { cpuShares: 500 }, memory: { memoryMb: 256 } } } },
    });
    expect(harness.created).toEqual([]);
  });

  test('places nothing without nodes, but creates a blocked evaluation with the reason', async () => {
    const harness = new SchedulerHarness();
    harness.job(withCount(3));
    const done = await harness.process();
    expect(harness.plans).toMatchObject([{ nodeAllocation: {}, nodeUpdate: {} }]);
    expect(done).toMatchObject({
      status: 'complete',
      queuedAllocations: { front: 3 },
      failedTgAllocs: { front: { nodesEvaluated: 0, coalescedFailures: 2 } },
      blockedEval: harness.created[0]?.id,
    });
    expect(harness.created).toMatchObject([
      {
        status: 'blocked',
        triggeredBy: 'queued-allocs',
        statusDescription: 'created to place remaining allocations',
        previousEval: done.id,
      },
    ]);
  });

  test('places what fits, and blocks the rest with the findings about node classes', async () => {
    const harness = new SchedulerHarness({ nodes: 2 });
    harness.job(jobOf({ TaskGroups: [groupOf(), { ...groupOf({ Name: 'gpu' }, { Driver: 'cuda' }) }] }));
    const done = await harness.process();
    expect(names(harness.live())).toEqual(['web.front[0]']);
    expect(done).toMatchObject({ status: 'complete', queuedAllocations: { front: 0, gpu: 1 } });
    expect(done.failedTgAllocs['gpu']).toMatchObject({
      nodesFiltered: 2,
      constraintFiltered: { 'missing drivers': 1, 'computed class ineligible': 1 },
    });
    expect(done.blockedEval).toBe(harness.created[0]?.id);
    // At least one group found a node of this class.
    expect(harness.created[0]?.classEligibility).toEqual({ 'v1:linux': true });
  });

  test('counts allocations that do not fit', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    harness.job(withCount(3, {}, {}, { Resources: { CPU: 3_000, MemoryMB: 256 } }));
    const done = await harness.process();
    expect(harness.live()).toHaveLength(1);
    expect(done).toMatchObject({ status: 'complete', queuedAllocations: { front: 2 } });
    expect(done.failedTgAllocs['front']).toMatchObject({ nodesExhausted: 1, dimensionExhausted: { cpu: 1 } });
    expect(harness.created).toMatchObject([{ status: 'blocked' }]);
  });

  test.each<[string, object, object, string]>([
    ['a device', {}, { Resources: { Devices: [{ Name: 'gpu' }] } }, 'missing devices'],
    ['a network of a plugin', { Networks: [{ Mode: 'cni/blue' }] }, {}, 'missing network'],
    ['an unknown network mode', { Networks: [{ Mode: 'blue' }] }, {}, 'network mode is not supported'],
    [
      'an unknown host network',
      { Networks: [{ DynamicPorts: [{ Label: 'a', HostNetwork: 'lan' }] }] },
      {},
      'missing host network "lan" for port "a"',
    ],
    [
      'a host network that the node does not name',
      { Networks: [{ DynamicPorts: [{ Label: 'a', HostNetwork: '${meta.net}' }] }] },
      {},
      'invalid host network "${meta.net}" template for port "a"',
    ],
  ])('blocks a job that needs %s, because no node has any', async (_, group, task, reason) => {
    const harness = new SchedulerHarness({ nodes: 1 });
    harness.job(withCount(1, group, {}, task));
    const done = await harness.process();
    expect(harness.live()).toEqual([]);
    expect(done.failedTgAllocs['front']?.constraintFiltered).toEqual({ [reason]: 1 });
  });

  test('places a group with a bridge network on a node that offers one', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    const bridge = { mode: 'bridge', device: 'nomad', macAddress: '', speedMbits: 0, addresses: [] };
    const plugins = ['bridge', 'firewall', 'host-local', 'loopback', 'portmap'];
    harness.node('bridged', {
      computedClass: 'v1:bridged',
      attributes: Object.fromEntries(plugins.map((name) => [`plugins.cni.version.${name}`, '1.0.0'])),
      resources: { ...nodeOf('x').resources, interfaces: [bridge] },
    });
    harness.job(withCount(1, { Networks: [{ Mode: 'bridge' }] }));
    const done = await harness.process();
    expect(harness.live().map(({ nodeId }) => nodeId)).toEqual(['bridged']);
    expect(done.failedTgAllocs).toEqual({});
  });

  test('places groups where the node has their volumes, with one for each allocation on request', async () => {
    const harness = new SchedulerHarness();
    const writable = { path: '/srv', readOnly: false };
    harness.node('a', { hostVolumes: { data: { ...writable, readOnly: true }, 'own[0]': writable } });
    harness.node('b', { hostVolumes: { data: writable, 'own[1]': writable } });
    harness.node('c');
    const using = (name: string, volume: object, count = 1) => ({
      ...groupOf({ Name: name, Count: count, Volumes: { data: { Type: 'host', Source: 'data', ...volume } } }),
    });
    const groups = [
      using('write', {}),
      using('own', { Source: 'own', PerAlloc: true }, 2),
      using('sticky', { Sticky: true }),
    ];
    harness.job(jobOf({ TaskGroups: groups }));
    const done = await harness.process();
    expect(Object.fromEntries(harness.live().map(({ name, nodeId }) => [name, nodeId]))).toEqual({
      'web.write[0]': 'b',
      'web.own[0]': 'a',
      'web.own[1]': 'b',
    });
    expect(done.failedTgAllocs['sticky']?.constraintFiltered).toEqual({ 'missing compatible host volumes': 3 });
  });

  test('keeps allocations with volumes of their own where they are if the job only gets another count', async () => {
    const harness = new SchedulerHarness();
    const volume = { path: '/srv', readOnly: false };
    for (const index of [0, 1, 2]) harness.node(`node-${index}`, { hostVolumes: { [`own[${index}]`]: volume } });
    const own = { Volumes: { data: { Type: 'host', Source: 'own', PerAlloc: true } } };
    harness.job(withCount(2, own));
    await harness.process();
    harness.job(withCount(3, own));
    await harness.process();
    expect(harness.allocations().map(({ desiredStatus, nodeId }) => [desiredStatus, nodeId])).toEqual([
      ['run', 'node-0'],
      ['run', 'node-1'],
      ['run', 'node-2'],
    ]);
  });

  test.each([
    ['host', 'single-node-writer', 'missing compatible host volumes'],
    ['csi', 'single-node-writer', 'missing CSI Volume shared'],
    ['csi', 'multi-node-single-writer', 'missing CSI Volume shared'],
  ])('blocks a job that uses a %s volume as %s if no node has it', async (Type, mode, reason) => {
    const harness = new SchedulerHarness({ nodes: 1 });
    harness.job(withCount(2, { Volumes: { data: { Name: 'data', Type, Source: 'shared', AccessMode: mode } } }));
    const done = await harness.process();
    expect(harness.live()).toEqual([]);
    expect(done.failedTgAllocs['front']?.constraintFiltered).toEqual({ [reason]: 1 });
  });

  test('keeps allocations apart with distinct_hosts, and blocks the fourth until there is a fourth node', async () => {
    const harness = new SchedulerHarness({ nodes: 3 });
    harness.job(withCount(4, { Constraints: [{ Operand: 'distinct_hosts', RTarget: 'true' }] }));
    const done = await harness.process();
    expect(new Set(harness.live().map(({ nodeId }) => nodeId)).size).toBe(3);
    expect(done.queuedAllocations).toEqual({ front: 1 });
    expect(done.failedTgAllocs['front']?.constraintFiltered).toEqual({ distinct_hosts: 3 });
    expect(harness.created).toMatchObject([{ status: 'blocked', triggeredBy: 'queued-allocs' }]);
  });

  test('allows as many allocations per value as distinct_property permits', async () => {
    const harness = new SchedulerHarness();
    for (const [id, rack] of [
      ['a', '1'],
      ['b', '1'],
      ['c', '2'],
    ] as const) {
      harness.node(id, { meta: { rack } });
    }
    harness.node('d');
    harness.job(withCount(4, { Constraints: [{ Operand: 'distinct_property', LTarget: '${meta.rack}' }] }));
    const done = await harness.process();
    expect(harness.live()).toHaveLength(2);
    expect(done.failedTgAllocs['front']?.constraintFiltered).toMatchObject({
      'distinct_property: ${meta.rack}=1 used by 1 allocs': expect.any(Number),
      'missing property ${meta.rack}': 1,
    });
  });

  test('ignores nodes of other pools and datacenters, and matches wildcards', async () => {
    const harness = new SchedulerHarness();
    harness.node('pool', { nodePool: 'gpu' });
    harness.node('place', { datacenter: 'eu1' });
    harness.node('good', { datacenter: 'dc7' });
    harness.job(withCount(20, {}, { Datacenters: ['dc*'] }));
    const done = await harness.process();
    expect(new Set(harness.live().map(({ nodeId }) => nodeId))).toEqual(new Set(['good']));
    expect(done.failedTgAllocs['front']).toMatchObject({ nodesInPool: 2, nodesAvailable: { dc7: 1 } });
  });

  test('places nothing on draining or ineligible nodes', async () => {
    const harness = new SchedulerHarness();
    harness.node('closed', { schedulingEligibility: 'ineligible' });
    harness.node('draining', { drain: { deadlineMs: 0, ignoreSystemJobs: false, startedAtMs: 0 } });
    harness.node('starting', { status: 'initializing' });
    harness.job(withCount(1));
    await harness.process();
    expect(harness.live()).toEqual([]);
  });
});

describe('attempts', () => {
  test.each([
    ['service', 5],
    ['batch', 2],
  ])(
    'fails a %s evaluation whose plans have no effect after %i attempts, and creates a blocked one',
    async (type, n) => {
      const harness = new SchedulerHarness({ nodes: 1 });
      harness.job(withCount(1, {}, { Type: type }));
      harness.answer = () => NO_RESULT;
      const done = await harness.process({ type });
      expect(harness.plans).toHaveLength(n);
      expect(done).toMatchObject({ status: 'failed', statusDescription: `maximum attempts reached (${n})` });
      expect(harness.created).toMatchObject([
        {
          status: 'blocked',
          triggeredBy: 'max-plan-attempts',
          statusDescription: 'created due to placement conflicts',
        },
      ]);
    },
  );

  test('restarts the attempt count after a plan that made progress', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    harness.job(withCount(1));
    let left = 4;
    harness.answer = () => {
      left -= 1;
      return left === 0 ? { ...NO_RESULT, allocIndex: 5 } : NO_RESULT;
    };
    await harness.process();
    expect(harness.plans).toHaveLength(4 + 5);
  });

  test('fails if a plan was partly committed without a newer state', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    harness.job(withCount(1));
    harness.answer = () => ({ ...NO_RESULT, refreshIndex: 0 });
    await expect(harness.process()).rejects.toThrow('missing state refresh after partial commit');
  });

  test('fails an evaluation with an unknown trigger', async () => {
    const harness = new SchedulerHarness();
    expect(await harness.process({ triggeredBy: 'scheduled' })).toMatchObject({
      status: 'failed',
      statusDescription: "scheduler cannot handle 'scheduled' evaluation reason",
    });
  });

  test('blocks an evaluation again while there is no capacity, and completes it afterwards', async () => {
    const harness = new SchedulerHarness();
    harness.job(withCount(2));
    const blocked = { id: 'b', status: 'blocked' as const, triggeredBy: 'queued-allocs' as const };
    await harness.process(blocked);
    expect(harness.reblocked).toMatchObject([{ id: 'b', status: 'blocked', queuedAllocations: { front: 2 } }]);
    expect(harness.created).toEqual([]);
    harness.node('new');
    expect(await harness.process(blocked)).toMatchObject({ status: 'complete', queuedAllocations: { front: 0 } });
    expect(harness.live()).toHaveLength(2);
  });
});

describe('updates', () => {
  test('stops surplus allocations, highest index first', async () => {
    const harness = await running(withCount(4));
    harness.job(withCount(2));
    await harness.process();
    expect(names(harness.live())).toEqual(['web.front[0]', 'web.front[1]']);
    expect(harness.allocations()[3]).toMatchObject({
      desiredStatus: 'stop',
      desiredDescription: 'alloc not needed due to job update',
    });
  });

  test('fills gaps from the lowest index', async () => {
    const harness = await running(withCount(3));
    harness.end(harness.allocations().slice(0, 1), 'complete');
    await harness.process();
    expect(names(harness.live())).toEqual(['web.front[0]', 'web.front[1]', 'web.front[2]']);
  });

  /** As stored for jobs without an update block. */
  const withoutUpdate = (job: Job): Job => ({
    ...job,
    taskGroups: job.taskGroups.map((group) => ({ ...group, update: undefined })),
  });
  test.each([
    ['', withoutUpdate],
    [', which 0 stands for', (job: Job) => job],
  ])('replaces all allocations at once when the driver configuration changes without a limit%s', async (_, stored) => {
    const harness = await running(stored(withCount(3, { Update: { MaxParallel: 0 } })));
    const before = harness.live();
    harness.job(stored(withCount(3, { Update: { MaxParallel: 0 } }, {}, { Config: { command: 'other' } })));
    await harness.process();
    const after = harness.live();
    expect(after.map(({ previousAllocation }) => previousAllocation).toSorted()).toEqual(
      before.map(({ id }) => id).toSorted(),
    );
    expect(names(after)).toEqual(names(before));
    expect(
      harness.allocations().filter(({ desiredDescription }) => /being updated/.test(desiredDescription)),
    ).toHaveLength(3);
    expect(after.every(({ jobVersion }) => jobVersion === 1)).toBe(true);
  });

  // Services are not accepted, and restart policies do not affect running tasks.
  test('updates in place what does not affect how tasks start', async () => {
    const harness = await running();
    const before = harness.live();
    harness.job(withCount(2, { Update: { MaxParallel: 5 }, RestartPolicy: { Attempts: 0, Mode: 'fail' } }));
    await harness.process();
    const after = harness.live();
    expect(after.map(({ id }) => id)).toEqual(before.map(({ id }) => id));
    for (const [i, allocation] of after.entries()) {
      expect(allocation).toMatchObject({ jobVersion: 1, clientStatus: 'running' });
      expect(allocation.allocModifyIndex).toBeGreaterThan(before[i]?.allocModifyIndex ?? 0);
    }
  });

  test('replaces an allocation whose identity changes', async () => {
    const harness = await running();
    const before = harness.live();
    const Identities = [{ Name: 'vault', TTL: 60e9 }];
    harness.job(withCount(2, { Update: { MaxParallel: 5 } }, {}, { Identities }));
    await harness.process();
    expect(harness.live().some(({ id }) => before.some((each) => each.id === id))).toBe(false);
  });

  test('replaces instead of updating in place when the node no longer belongs to the job', async () => {
    const harness = await running(withCount(1), 1);
    harness.node('elsewhere', { datacenter: 'dc2' });
    harness.job(withCount(1, {}, { Datacenters: ['dc2'] }));
    await harness.process();
    expect(harness.live()).toMatchObject([{ nodeId: 'elsewhere' }]);
  });

  test('keeps an allocation that needs replacement while there is no capacity for the new one', async () => {
    const harness = await running(withCount(1), 1);
    harness.job(withCount(1, {}, {}, { Resources: { CPU: 9_000, MemoryMB: 10 } }));
    const done = await harness.process();
    expect(harness.live()).toMatchObject([{ jobVersion: 0, desiredStatus: 'run' }]);
    expect(done).toMatchObject({ status: 'complete', queuedAllocations: { front: 1 } });
    expect(harness.created).toMatchObject([{ status: 'blocked' }]);
  });

  test('stops everything when a job is stopped or purged', async () => {
    for (const end of ['stop', 'purge']) {
      const harness = await running();
      if (end === 'stop') harness.job({ ...withCount(2), stop: true });
      else harness.region.purgeJob('default', 'web');
      const done = await harness.process({ triggeredBy: 'job-deregister' });
      expect(harness.live()).toEqual([]);
      expect(done).toMatchObject({ status: 'complete', blockedEval: '' });
    }
  });

  test('stops the allocations of a removed group', async () => {
    const harness = await running(jobOf({ TaskGroups: [groupOf(), { ...groupOf(), Name: 'back' }] }));
    harness.job(withCount(1));
    await harness.process();
    expect(names(harness.live())).toEqual(['web.front[0]']);
  });

  test('submits no plan when nothing has changed', async () => {
    const harness = await running();
    const plans = harness.plans.length;
    expect(await harness.process({ triggeredBy: 'node-update' })).toMatchObject({ status: 'complete' });
    expect(harness.plans).toHaveLength(plans);
  });
});

describe('lost and draining nodes', () => {
  const onDownNode = async (allocation: Partial<Allocation>) => {
    const harness = await running(withCount(1), 1);
    harness.report(harness.allocations(), allocation);
    if (allocation.clientStatus === 'failed') harness.end(harness.allocations(), 'failed');
    harness.node('node-0', { status: 'down' });
    const before = harness.plans.length;
    const done = await harness.process({ triggeredBy: 'node-update' });
    expect(done.status).toBe('complete');
    return { harness, plans: harness.plans.slice(before) };
  };

  test('marks allocations on a lost node as lost, and blocks the evaluation if there is no other node', async () => {
    const { harness } = await onDownNode({ clientStatus: 'running' });
    expect(harness.allocations()).toMatchObject([
      {
        desiredStatus: 'stop',
        clientStatus: 'lost',
        desiredDescription: 'alloc is lost since its node is down',
      },
    ]);
    expect(harness.created).toMatchObject([{ status: 'blocked' }]);
  });

  test('marks an allocation as lost that was told to stop and still ran', async () => {
    const { harness } = await onDownNode({ desiredStatus: 'stop', clientStatus: 'running' });
    expect(harness.allocations()).toMatchObject([{ desiredStatus: 'stop', clientStatus: 'lost' }]);
  });

  test('submits no plan for allocations that had already completed', async () => {
    const { plans } = await onDownNode({ clientStatus: 'complete' });
    expect(plans).toEqual([]);
  });

  test('marks a failed allocation for replacement although its node is down', async () => {
    const { harness } = await onDownNode({ clientStatus: 'failed' });
    expect(harness.created).toMatchObject([{ triggeredBy: 'alloc-reschedule' }]);
    expect(harness.allocations()).toMatchObject([{ followupEvalId: harness.created[0]?.id, desiredStatus: 'run' }]);
  });

  test('replaces a lost allocation elsewhere, under the same name', async () => {
    const harness = await running(withCount(1), 2);
    const [lost] = harness.live();
    harness.node(lost?.nodeId ?? '', { status: 'down' });
    await harness.process({ triggeredBy: 'node-update' });
    expect(harness.live()).toMatchObject([{ name: 'web.front[0]', previousAllocation: lost?.id }]);
    expect(harness.allocations().find(({ id }) => id === lost?.id)?.nextAllocation).toBe(harness.live()[0]?.id);
  });

  test('stops allocations on a draining node and starts them elsewhere', async () => {
    const harness = await running(withCount(2), 3);
    const [first] = harness.live();
    harness.node(first?.nodeId ?? '', { drain: { deadlineMs: 0, ignoreSystemJobs: false, startedAtMs: 0 } });
    await harness.process({ triggeredBy: 'node-drain' });
    expect(harness.live().some(({ id }) => id === first?.id)).toBe(true);
    harness.report([first as Allocation], {
      desiredTransition: { migrate: true, reschedule: false, forceReschedule: false, noShutdownDelay: false },
    });
    await harness.process({ triggeredBy: 'node-drain' });
    const replacement = harness.live().find(({ previousAllocation }) => previousAllocation === first?.id);
    expect(replacement?.nodeId).not.toBe(first?.nodeId);
    expect(harness.allocations().find(({ id }) => id === first?.id)).toMatchObject({
      desiredStatus: 'stop',
      desiredDescription: 'alloc is being migrated',
      clientStatus: 'running',
    });
  });

  test('does not replace batch allocations stopped by a drain deadline until their job changes', async () => {
    const job = withCount(2, {}, { Type: 'batch' });
    const harness = await running(job, 3);
    const [first] = harness.live() as [Allocation];
    harness.node(first.nodeId, { drain: { deadlineMs: -1, ignoreSystemJobs: false, startedAtMs: 0 } });
    harness.report([first], {
      desiredTransition: { migrate: true, reschedule: false, forceReschedule: false, noShutdownDelay: false },
    });
    for (const triggeredBy of ['node-drain', 'node-update'] as const) {
      await harness.process({ type: 'batch', triggeredBy });
      expect(names(harness.live())).toEqual(['web.front[1]']);
      expect(harness.allocations()).toHaveLength(2);
      expect(harness.allocations()[0]).toMatchObject({
        desiredStatus: 'stop',
        desiredDescription: 'alloc not needed as node is tainted',
      });
    }
    harness.job({ ...job, meta: { changed: 'yes' } });
    await harness.process({ type: 'batch' });
    expect(names(harness.live())).toEqual(['web.front[0]', 'web.front[1]']);
  });
});

describe('failures', () => {
  const POLICY = { Attempts: 1, Interval: 3_600_000_000_000, Delay: 5_000_000_000, DelayFunction: 'constant' };

  test('replaces a failed allocation as often as its policy allows', async () => {
    const harness = await running(withCount(1, { ReschedulePolicy: POLICY }));
    const [first] = harness.live() as [Allocation];
    harness.end(harness.live(), 'failed', 10_000);
    await harness.process({ triggeredBy: 'alloc-failure' });
    const [second] = harness.live() as [Allocation];
    expect(second).toMatchObject({
      name: first.name,
      previousAllocation: first.id,
      rescheduleTracker: {
        events: [{ previousAllocId: first.id, previousNodeId: first.nodeId, delayMs: 5_000 }],
        lastReschedule: 'ok',
      },
    });
    expect(second.nodeId).not.toBe(first.nodeId);
    expect(harness.allocations()[0]).toMatchObject({
      desiredStatus: 'stop',
      desiredDescription: 'alloc was rescheduled because it failed',
      clientStatus: 'failed',
    });
    harness.end(harness.live(), 'failed', 10_000);
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect(harness.live()).toEqual([]);
    expect(harness.created).toEqual([]);
  });

  test('replaces a failed allocation later, in the follow-up evaluation that it names', async () => {
    const harness = await running(withCount(2, { ReschedulePolicy: { ...POLICY, Delay: 15_000_000_000 } }));
    harness.end(harness.live(), 'failed');
    await harness.process({ triggeredBy: 'alloc-failure' });
    const [followUp] = harness.created;
    expect(harness.created).toHaveLength(1);
    expect(followUp).toMatchObject({
      triggeredBy: 'alloc-reschedule',
      statusDescription: 'created for delayed rescheduling',
      waitUntilMs: harness.clock.now() + 15_000,
    });
    expect(harness.allocations().map(({ followupEvalId }) => followupEvalId)).toEqual([followUp?.id, followUp?.id]);
    await harness.process({ triggeredBy: 'node-update' });
    expect(harness.live()).toEqual([]);
    expect(harness.created).toHaveLength(1);
    await harness.process({ ...followUp });
    expect(names(harness.live())).toEqual(['web.front[0]', 'web.front[1]']);
  });

  test('replaces a failed allocation in another evaluation if its follow-up was canceled as obsolete', async () => {
    const harness = await running(withCount(2, { ReschedulePolicy: { ...POLICY, Delay: 15_000_000_000 } }));
    const [first, second] = harness.live() as [Allocation, Allocation];
    harness.end([first], 'failed', 4_000);
    harness.end([second], 'failed');
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect(harness.created).toHaveLength(1);
    await harness.clock.advance(11_000);
    await harness.process({ triggeredBy: 'node-update' });
    expect(names(harness.live())).toEqual(['web.front[0]', 'web.front[1]']);
  });

  test('increases delays as a Fibonacci series up to the limit, and keeps the last five events', async () => {
    const policy = {
      Unlimited: true,
      Delay: 5_000_000_000,
      MaxDelay: 240_000_000_000,
      DelayFunction: 'fibonacci',
    };
    const harness = await running(withCount(1, { ReschedulePolicy: policy }));
    const delays: (number | undefined)[] = [];
    for (let i = 0; i < 11; i += 1) {
      harness.end(harness.live(), 'failed');
      await harness.process({ triggeredBy: 'alloc-failure' });
      const due = harness.created.at(-1);
      await harness.clock.advance((due?.waitUntilMs ?? 0) - harness.clock.now());
      await harness.process({ ...due });
      const events = harness.live()[0]?.rescheduleTracker?.events ?? [];
      expect(events.length).toBe(Math.min(5, i + 1));
      delays.push(events.at(-1)?.delayMs);
    }
    expect(delays).toEqual([5, 5, 10, 15, 25, 40, 65, 105, 170, 240, 240].map((seconds) => seconds * 1_000));
  });

  test('records once that a replacement found no node, and blocks the evaluation', async () => {
    const harness = await running(withCount(1, { ReschedulePolicy: POLICY }), 1);
    harness.end(harness.live(), 'failed', 10_000);
    harness.node('node-0', { schedulingEligibility: 'ineligible' });
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect(harness.allocations()).toMatchObject([
      { desiredStatus: 'run', rescheduleTracker: { lastReschedule: 'no placement', events: [] } },
    ]);
    const plans = harness.plans.length;
    await harness.process({ triggeredBy: 'node-update' });
    expect(harness.plans).toHaveLength(plans);
    harness.node('other');
    await harness.process({ triggeredBy: 'node-update' });
    expect(harness.live()).toMatchObject([{ nodeId: 'other', rescheduleTracker: { lastReschedule: 'ok' } }]);
  });

  test('replaces an allocation on request, whatever its policy', async () => {
    const harness = await running(withCount(1, { ReschedulePolicy: { ...POLICY, Attempts: 0 } }));
    harness.end(harness.live(), 'failed');
    await harness.process({ triggeredBy: 'alloc-failure' });
    expect(harness.live()).toEqual([]);
    harness.report(harness.allocations(), {
      desiredTransition: { migrate: false, reschedule: false, forceReschedule: true, noShutdownDelay: false },
    });
    await harness.process({ triggeredBy: 'alloc-stop' });
    expect(harness.live()).toHaveLength(1);
  });

  test('keeps completed allocations of a batch job, and replaces failed and lost ones', async () => {
    const harness = await running(withCount(3, {}, { Type: 'batch' }), 3);
    const [complete, failed, lost] = harness.live() as [Allocation, Allocation, Allocation];
    harness.end([complete], 'complete');
    harness.end([failed], 'failed', 10_000);
    harness.report([lost], { clientStatus: 'lost', desiredStatus: 'stop' });
    await harness.process({ type: 'batch' });
    expect(names(harness.live())).toEqual([failed.name, lost.name]);
    harness.end(harness.live(), 'complete');
    await harness.process({ type: 'batch' });
    expect(harness.live()).toEqual([]);
    harness.job(withCount(3, {}, { Type: 'batch', Meta: { run: '2' } }));
    await harness.process({ type: 'batch' });
    expect(harness.live()).toHaveLength(3);
  });
});

test('makes the same plan for the same state and random seed', async () => {
  const plans = await Promise.all(
    [1, 1, 2].map(async (seed) => {
      const harness = new SchedulerHarness({ nodes: 30, seed });
      harness.job(withCount(20, { Networks: [{ DynamicPorts: [{ Label: 'http' }] }] }));
      await harness.process();
      return harness.plans;
    }),
  );
  expect(plans[0]).toEqual(plans[1]);
  expect(plans[0]).not.toEqual(plans[2]);
});

test('places a replacement with a sticky disk on the same node', async () => {
  const harness = await running(withCount(1, { EphemeralDisk: { Sticky: true } }), 20);
  const [first] = harness.live() as [Allocation];
  harness.job(withCount(1, { EphemeralDisk: { Sticky: true } }, {}, { User: 'other' }));
  await harness.process();
  expect(harness.live()).toMatchObject([{ nodeId: first.nodeId, previousAllocation: first.id }]);
});
