import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { TASK_STATE_WIRE, type Allocation } from '@steppe/domain';
import { Secret } from '@steppe/values';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { NodeAvailability } from './node-availability.js';
import { SelfDrains } from './self-drains.js';

const SECOND = 1_000_000_000;
const MIGRATE = { MaxParallel: 1, HealthCheck: 'checks', MinHealthyTime: 10 * SECOND, HealthyDeadline: 60 * SECOND };
const CHECKED = {
  Services: [{ Name: 'web', Provider: 'nomad', Checks: [{ Type: 'tcp', Interval: SECOND, Timeout: SECOND }] }],
};

let region: RegionFixture;
let nodes: string[];
beforeEach(async () => {
  region = new RegionFixture();
  nodes = [];
  await region.start();
});
afterEach(() => region.stop());

async function addNode(id: string): Promise<void> {
  nodes.push(id);
  await region.addNode(id, {
    attributes: { 'kernel.name': 'linux', 'nomad.version': '2.0.6', 'nomad.service_discovery': 'true' },
  });
}

/** Advances the clock while all nodes send heartbeats. */
async function wait(seconds: number): Promise<void> {
  for (let i = 0; i < seconds; i += 1) {
    if (region.leadership.isLeader) for (const id of nodes) await region.beat(id);
    await region.settle();
  }
}

/** Runs a healthy service on `hosts`, and adds the node `spare`. */
async function runService(group: object, hosts: readonly string[] = ['n1']): Promise<void> {
  for (const id of hosts) await addNode(id);
  await region.run({}, { Count: 2, Migrate: MIGRATE, ...group });
  await wait(1);
  await region.passAll();
  // Finishes the deployment, so that replacements follow the migrate block.
  await wait(3);
  await addNode('spare');
}

async function drain(id: string, deadlineMs = 0): Promise<void> {
  await region.availability.setDrain(id, {
    spec: { deadlineMs, ignoreSystemJobs: false },
    markEligible: false,
    meta: {},
  });
}

const originals = (): readonly Allocation[] => region.live().filter(({ nodeId }) => nodeId !== 'spare');
const replacement = (): Allocation => region.live().find(({ nodeId }) => nodeId === 'spare') as Allocation;

/** Drains `n1` until its first replacement runs. */
async function startDrain(deadlineMs = 0): Promise<void> {
  await drain('n1', deadlineMs);
  await wait(1);
  await region.startAll();
}

describe('a drain with a migrating disk', () => {
  async function stopOriginal(deadlineMs: number): Promise<void> {
    await runService({ Count: 1, EphemeralDisk: { SizeMB: 10, Migrate: true } });
    const [original] = originals();
    await drain('n1', deadlineMs);
    await wait(1);
    await region.report(original as Allocation, 'complete');
    await wait(200);
    expect(region.node('n1')?.drain).toBeDefined();
  }

  test('is complete only when the replacement has the disk', async () => {
    await stopOriginal(0);
    await wait(200);
    expect(region.node('n1')?.drain).toBeDefined();
    const { id } = replacement();
    const taskStates = { main: { ...TASK_STATE_WIRE.empty, state: 'running', startedAtMs: 1 } };
    const report = { id, clientStatus: 'running', clientDescription: '', taskStates } as const;
    await Promise.all([region.reports.report({ id: 'spare', secret: NODE_SECRET }, [report]), wait(1)]);
    expect(region.node('n1')?.drain).toBeUndefined();
  });

  test('waits five minutes for the transfer if it is forced', async () => {
    await stopOriginal(-1);
    await wait(101);
    expect(region.node('n1')?.drain).toBeUndefined();
  });
});

test('a service that its node has stopped for stop_on_client_after is replaced', async () => {
  await runService({ Count: 1, Disconnect: { StopOnClientAfter: 5 * SECOND } });
  const [stopped] = region.live();
  await region.report(stopped as Allocation, 'complete');
  await wait(1);
  expect(region.live().map(({ id }) => id === stopped?.id)).toEqual([false]);
});

describe('a drain', () => {
  test('stops the next allocation when the replacement is healthy, not when it runs', async () => {
    await runService(CHECKED);
    await startDrain();
    await wait(50);
    expect(originals()).toHaveLength(1);
    await region.passAll();
    await wait(1);
    expect(originals()).toHaveLength(0);
  });

  test.each([
    [0, 4],
    [1, 3],
    [3, 1],
  ])('of two nodes with max_parallel %i leaves %i of 4 allocations', async (MaxParallel, left) => {
    await runService({ Count: 4, Migrate: { ...MIGRATE, MaxParallel } }, ['n1', 'n2']);
    await Promise.all([drain('n1'), drain('n2')]);
    await wait(5);
    expect(originals()).toHaveLength(left);
  });

  test('counts the allocations of a forced node as gone', async () => {
    await runService({ Constraints: [{ Operand: 'distinct_hosts' }] }, ['n1', 'n2']);
    await Promise.all([drain('n1'), drain('n2', -1)]);
    await wait(5);
    expect(originals()).toMatchObject([{ nodeId: 'n1' }]);
  });

  test.each(['failed', 'pending'] as const)('waits for its deadline if the replacement is %s', async (status) => {
    await runService({ ReschedulePolicy: { Attempts: 0, Unlimited: false } });
    await drain('n1', 100_000);
    await wait(1);
    await region.report(replacement(), status, { isHealthy: false, atMs: region.clock.now() });
    await wait(95);
    expect(originals()).toHaveLength(1);
    await wait(5);
    expect(originals()).toHaveLength(0);
  });

  test('waits while the replacement cannot be placed', async () => {
    await runService({});
    await region.availability.setEligibility('spare', 'ineligible');
    await startDrain();
    await wait(100);
    expect(region.live()).toMatchObject([{ nodeId: 'n1' }]);
  });

  test.each([
    ['min_healthy_time without checks', {}, 15],
    ['min_healthy_time with task_states', { ...CHECKED, Migrate: { ...MIGRATE, HealthCheck: 'task_states' } }, 15],
    ['healthy_deadline with checks', CHECKED, 64],
    ['the default of min_healthy_time', { Migrate: null }, 15],
  ])('gives a replacement whose node reports no health %s', async (_, group, seconds) => {
    await runService(group);
    await startDrain();
    await wait(seconds - 2);
    expect(originals()).toHaveLength(1);
    await wait(4);
    expect(originals()).toHaveLength(0);
  });

  test('does not take canaries for the allocations that serve', async () => {
    const Update = { MaxParallel: 1, Canary: 2 };
    await runService({ Update });
    await region.availability.setEligibility('n1', 'ineligible');
    await region.run({}, { Count: 2, Update, Tasks: [{ Name: 'next', Driver: 'raw_exec' }] });
    await wait(1);
    await region.passAll();
    expect(region.live().filter(({ deploymentStatus }) => deploymentStatus?.canary)).toHaveLength(2);
    await startDrain();
    await wait(2);
    expect(originals()).toHaveLength(1);
  });

  test('continues under a new leader at the same pace', async () => {
    await runService(CHECKED);
    await startDrain();
    region.lead(false);
    await wait(1);
    region.lead(true);
    await wait(5);
    expect(originals()).toHaveLength(1);
    await region.passAll();
    await wait(1);
    expect(originals()).toHaveLength(0);
  });

  test('that is canceled moves nothing more', async () => {
    await runService({});
    await startDrain(10_000);
    await region.availability.setDrain('n1', { spec: undefined, markEligible: true, meta: {} });
    await region.passAll();
    await wait(20);
    expect(originals()).toHaveLength(1);
  });

  test('counts a new deadline from the change', async () => {
    await runService(CHECKED);
    await startDrain();
    await wait(20);
    await drain('n1', 10_000);
    await wait(9);
    expect(originals()).toHaveLength(1);
    await wait(2);
    expect(originals()).toHaveLength(0);
  });
});

describe('a node that drains itself', () => {
  const self = { id: 'n1', secret: NODE_SECRET };
  const spec = { deadlineMs: 60_000, ignoreSystemJobs: true };

  test.each([
    ['nothing else', 'eligible'],
    ['an earlier order', 'ineligible'],
    ['a later order', 'ineligible'],
    ['a later drain', 'ineligible'],
  ])('returns from a leave and %s as %s', async (other, eligibility) => {
    await runService({});
    const [drains, operator] = [new SelfDrains(region), new NodeAvailability(region)];
    if (other === 'an earlier order') await operator.setEligibility('n1', 'ineligible');
    await drains.start(self, spec, { isLeaving: true });
    await operator.completeDrain('n1');
    if (other === 'a later order') await operator.setEligibility('n1', 'ineligible');
    if (other === 'a later drain') await drain('n1', 60_000);
    await drains.start(self, spec, { isLeaving: true });
    await expect(drains.rejoin({ id: 'n1', secret: new Secret('other') })).rejects.toThrow('does not match');
    await drains.rejoin(self);
    expect(region.node('n1')?.schedulingEligibility).toBe(eligibility);
  });

  test('needs its own secret', async () => {
    await runService({});
    const drains = new SelfDrains(region);
    const other = { id: 'n1', secret: new Secret('other') };
    await expect(drains.start(other, spec)).rejects.toMatchObject({ code: 'NODE_SECRET_MISMATCH' });
    expect(() => drains.status(other)).toThrow('node secret ID does not match');
    await drains.start(self, spec);
    expect(drains.status(self)).toBe('draining');
    expect(region.node('n1')).toMatchObject({ schedulingEligibility: 'ineligible', drain: spec });
  });

  test.each([
    [0, 60_000],
    [120_000, 60_000],
    [30_000, 30_000],
    [-1, -1],
  ])('turns the deadline %i of an operator into %i, and cannot spare system jobs', async (ordered, deadlineMs) => {
    await runService({});
    await drain('n1', ordered);
    await new SelfDrains(region).start(self, spec);
    expect(region.node('n1')?.drain).toMatchObject({ deadlineMs, ignoreSystemJobs: false });
  });
});

test('a drain waits beside an unhealthy replacement until its deadline, and says so once', async () => {
  await runService(CHECKED);
  await startDrain(100_000);
  await region.report(replacement(), 'running', { isHealthy: false, atMs: region.clock.now() });
  await wait(90);
  expect(originals()).toHaveLength(1);
  expect(region.node('n1')?.events.filter(({ message }) => message.startsWith('Drain waits'))).toHaveLength(1);
  await wait(11);
  expect(originals()).toHaveLength(0);
});
