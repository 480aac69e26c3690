import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { jobVersions } from '../scheduling/job-rows.js';
import { RegionFixture } from '../testing/region-fixture.js';

let region: RegionFixture;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
});
afterEach(() => region.stop());

const UPDATE = { MaxParallel: 1, ProgressDeadline: 60_000_000_000 };
const NO_RESCHEDULING = { Attempts: 0, Unlimited: false };

/** Registers a version of a job with three allocations. */
const register = (version: string, update: object = {}) =>
  region.run(
    {},
    {
      Count: 3,
      Update: { ...UPDATE, ...update },
      ReschedulePolicy: NO_RESCHEDULING,
      Tasks: [{ Name: 'main', Driver: 'raw_exec', Env: { V: version }, Resources: { CPU: 10, MemoryMB: 10 } }],
    },
  );

/** Lets the node run its allocations for some seconds. @param isGood - whether a new one becomes healthy */
async function work(seconds: number, isGood: (allocation: Allocation) => boolean = () => true): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    for (const each of region.allocations()) {
      const { clientStatus, desiredStatus, deploymentStatus, deploymentId } = each;
      const ended = clientStatus === 'complete' || clientStatus === 'failed';
      if (desiredStatus !== 'run') {
        if (!ended) await region.report(each, 'complete');
      } else if (!ended && deploymentStatus?.healthy === undefined) {
        const isHealthy = isGood(each);
        const health = { isHealthy, atMs: region.clock.now(), deploymentId };
        await region.report(each, isHealthy ? 'running' : 'failed', health);
      }
    }
    await region.beat('n1');
    await region.settle(1_000);
  }
}

const deployments = () =>
  [...region.state.snapshot().rows(DEPLOYMENTS)]
    .toSorted((a, b) => a.createIndex - b.createIndex)
    .map(({ jobVersion, status }) => `${jobVersion} ${status}`);
const running = () =>
  region
    .allocations()
    .filter((each) => !isTerminalAllocation(each))
    .map(({ jobVersion, name }) => `${name} ${jobVersion}`)
    .toSorted();
const stable = () =>
  jobVersions(region.state.snapshot(), { namespace: 'default', id: 'web' }).map((each) => each.stable);

test('replaces allocations one after the other, and makes the version stable', async () => {
  await register('0');
  await work(4);
  await register('1');
  await work(2);
  expect(running()).toEqual(['web.front[0] 1', 'web.front[1] 0', 'web.front[2] 0']);
  await work(20);
  expect(running()).toEqual(['web.front[0] 1', 'web.front[1] 1', 'web.front[2] 1']);
  expect([deployments(), stable()]).toEqual([
    ['0 successful', '1 successful'],
    [true, true],
  ]);
});

test('stops at the first allocation that fails, and returns to the stable version', async () => {
  await register('0', { AutoRevert: true });
  await work(4);
  await register('1', { AutoRevert: true });
  await work(20, ({ jobVersion }) => jobVersion !== 1);
  expect([deployments(), stable()]).toEqual([
    ['0 successful', '1 failed', '2 successful'],
    [true, false, true],
  ]);
  expect(running()).toEqual(['web.front[0] 2', 'web.front[1] 2', 'web.front[2] 2']);
});

test('promotes healthy canaries and replaces the rest', async () => {
  await register('0');
  await work(4);
  await register('1', { Canary: 1, AutoPromote: true });
  await work(1);
  expect(running()).toEqual(['web.front[0] 0', 'web.front[0] 1', 'web.front[1] 0', 'web.front[2] 0']);
  await work(20);
  expect(deployments()).toEqual(['0 successful', '1 successful']);
  expect(running()).toEqual(['web.front[0] 1', 'web.front[1] 1', 'web.front[2] 1']);
});

describe('a deployment that can place nothing', () => {
  const registerElsewhere = (update: object = {}) =>
    region.run(
      {},
      {
        Count: 3,
        Update: { ...UPDATE, ...update },
        Constraints: [{ LTarget: '${node.class}', Operand: '=', RTarget: 'large' }],
      },
    );
  const addLargeNode = () => region.addNode('n2', { nodeClass: 'large' });

  test.each([0, 1])('fails at its deadline under another leader, and reverts (%i canaries)', async (Canary) => {
    await register('1');
    await work(10);
    const before = region.live().map(({ id }) => id);
    await registerElsewhere({ AutoRevert: true, Canary });
    await work(30);
    region.lead(false);
    region.lead(true);
    await work(55);
    expect(deployments()).toEqual(['0 successful', '1 running']);
    await work(20);
    expect(deployments()).toEqual(['0 successful', '1 failed', '2 successful']);
    expect(region.live().map(({ id }) => id)).toEqual(before);
  });

  test('gets a deadline if an earlier release has stored it without one', async () => {
    await registerElsewhere();
    await work(2);
    await region.state.transact((tx) => {
      for (const row of tx.rows(DEPLOYMENTS)) {
        const groups = Object.entries(row.taskGroups).map(([name, group]) => [
          name,
          { ...group, requireProgressByMs: 0 },
        ]);
        tx.put(DEPLOYMENTS, { ...row, taskGroups: Object.fromEntries(groups) });
      }
    });
    await work(65);
    expect(deployments()).toEqual(['0 failed']);
  });

  test('gives its first allocation the full time', async () => {
    await registerElsewhere();
    await work(55);
    await addLargeNode();
    await region.settle(10_000);
    expect([deployments(), running().length]).toEqual([['0 running'], 3]);
  });

  test('leaves a new job waiting for a node after it has failed', async () => {
    await registerElsewhere();
    await work(65);
    expect(deployments()).toEqual(['0 failed']);
    await addLargeNode();
    await region.settle(2_000);
    expect(running()).toHaveLength(3);
  });

  test('replaces no running allocation after it has failed', async () => {
    await register('1');
    await work(10);
    await registerElsewhere();
    await work(65);
    await addLargeNode();
    await region.settle(2_000);
    expect(running()).toEqual(['web.front[0] 0', 'web.front[1] 0', 'web.front[2] 0']);
  });
});
