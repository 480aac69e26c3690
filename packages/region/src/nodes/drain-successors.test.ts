import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { runSync } from '@steppe/runtime/internal';
import { readHealth } from '../jobs/health/read-health.js';
import { readJob } from '../scheduling/job-rows.js';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';

const APP = { Meta: { steppe_deploy: 'true' } };
const WEB = { Count: 1, Update: { Canary: 1, AutoPromote: true, MaxParallel: 1 } };
const tasks = (User: string, CPU = 100) => ({
  Tasks: [{ Name: 'main', Driver: 'raw_exec', User, Resources: { CPU } }],
});

let region: RegionFixture;
let nodes: Set<string>;
beforeEach(async () => {
  region = new RegionFixture();
  nodes = new Set();
  await region.start();
});
afterEach(() => region.stop());

async function addNode(id: string): Promise<void> {
  nodes.add(id);
  await region.addNode(id);
}

/** Advances the clock while all nodes send heartbeats. */
async function wait(seconds = 1): Promise<void> {
  for (let left = seconds; left > 0; left -= 5) {
    if (region.leadership.isLeader) for (const id of nodes) await region.beat(id);
    await region.settle(Math.min(left, 5) * 1_000);
  }
}

/** Runs a healthy job on the node `old`, and adds the node `new`. @returns its first allocation */
async function deploy(group: object = {}, job: object = APP): Promise<Allocation> {
  await addNode('old');
  await region.run(job, { ...WEB, ...group });
  await wait();
  await region.passAll();
  await wait(3);
  await addNode('new');
  return region.live()[0] as Allocation;
}

async function setDrain(deadlineMs: number | undefined, nodeId = 'old'): Promise<void> {
  const spec = deadlineMs === undefined ? undefined : { deadlineMs, ignoreSystemJobs: false };
  await region.availability.setDrain(nodeId, { spec, markEligible: true, meta: {} });
  await wait();
}

async function pass(): Promise<void> {
  await region.passAll();
  await wait(3);
}

const homes = (): readonly string[] =>
  region
    .live()
    .map(({ nodeId }) => nodeId)
    .toSorted();
const successor = (): Allocation => region.live().find(({ nodeId }) => nodeId === 'new') as Allocation;
const lastEvent = (): string | undefined => region.node('old')?.events.at(-1)?.message;

describe('the drain of an app', () => {
  test('stops an instance once its replacement is healthy, also under a new leader', async () => {
    const old = await deploy();
    await setDrain(0);
    await region.startAll();
    region.lead(false);
    region.lead(true);
    await wait(30);
    expect(homes()).toEqual(['new', 'old']);
    // A node would wait for a previous allocation to stop.
    expect(successor()).toMatchObject({ name: old.name, previousAllocation: '' });
    expect(lastEvent()).toContain('until their replacements are healthy');
    await pass();
    expect(homes()).toEqual(['new']);
    expect(region.allocation(old.id)).toMatchObject({
      desiredDescription: 'alloc is being migrated',
      nextAllocation: successor().id,
    });
    await region.report(old, 'complete');
    await wait();
    expect(region.node('old')?.drain).toBeUndefined();
  });

  test('moves several instances one at a time', async () => {
    await deploy({ Count: 2 });
    await setDrain(0);
    expect(homes()).toEqual(['new', 'old', 'old']);
    await pass();
    expect(homes()).toEqual(['new', 'new', 'old']);
    await pass();
    expect(homes()).toEqual(['new', 'new']);
  });

  test.each([
    ['a plain job', {}, {}, 0],
    ['a process without canaries', { Update: { Canary: 0 } }, APP, 0],
    ['a sticky disk', { EphemeralDisk: { SizeMB: 10, Sticky: true } }, APP, 0],
    ['force', {}, APP, -1],
  ])('stops first for %s', async (_, group, job, deadlineMs) => {
    const old = await deploy(group, job);
    await setDrain(deadlineMs);
    expect(region.live()).toMatchObject([{ nodeId: 'new', previousAllocation: old.id }]);
  });

  test('stops first without room, and says so', async () => {
    await deploy();
    await region.availability.setEligibility('new', 'ineligible');
    await setDrain(0);
    expect(homes()).toEqual([]);
    expect(lastEvent()).toContain('first, because no replacement could be placed beside it');
  });

  test.each(['is unhealthy', 'fails', 'loses its node'])(
    'waits until its deadline if the replacement %s',
    async (fate) => {
      await deploy({ ReschedulePolicy: { Attempts: 0, Unlimited: false } });
      await setDrain(60_000);
      if (fate === 'loses its node') {
        nodes.delete('new');
        await region.nodes.updateStatus('new', NODE_SECRET, 'down');
      } else await region.report(successor(), fate === 'fails' ? 'failed' : 'running', { isHealthy: false, atMs: 1 });
      await wait(55);
      expect(homes()).toContain('old');
      expect(lastEvent()).toContain('because its replacement has not become healthy');
      const reader = region.state.snapshot();
      const job = readJob(reader, { namespace: 'default', id: region.live()[0]!.jobId })!;
      const { health } = runSync(readHealth(job, { reader, nowMs: region.clock.now(), didReadNodes: () => undefined }));
      expect(health.status).toBe('degraded');
      await wait(5);
      expect(homes()).not.toContain('old');
    },
  );

  test('takes the replacement back when it is canceled, and can begin again', async () => {
    const old = await deploy();
    await setDrain(0);
    await setDrain(undefined);
    expect(region.live().map(({ id }) => id)).toEqual([old.id]);
    await setDrain(0);
    expect(homes()).toEqual(['new', 'old']);
  });

  test('waits for a canary that has taken the only room', async () => {
    await deploy(tasks('a', 3_000));
    await region.run(APP, { ...WEB, ...tasks('b', 3_000) });
    await wait();
    await setDrain(0);
    expect(homes()).toEqual(['new', 'old']);
    expect(region.evaluations().filter(({ status }) => status === 'blocked')).toEqual([]);
    await pass();
    expect(region.live()).toMatchObject([{ nodeId: 'new', jobVersion: 1 }]);
  });

  test('keeps the instance while a new version updates its replacement in place', async () => {
    await deploy();
    await setDrain(0);
    await region.run(APP, { ...WEB, Count: 2 });
    await wait(3);
    expect(homes()).toEqual(['new', 'new', 'old']);
    await pass();
    expect(homes()).toEqual(['new', 'new']);
  });
});
