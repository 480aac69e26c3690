import { describe, expect, test } from '@jest/globals';
import type { NodeResources } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import fc from 'fast-check';
import { capacityOf } from '../resources/node-fit.js';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

/** Resources of a node whose cores have 1,000 MHz each. */
const withCores = (totalCores: number, changes: Partial<NodeResources> = {}) => ({
  resources: {
    ...nodeOf('x').resources,
    cpuShares: 1_000 * totalCores,
    totalCores,
    coreMhz: 1_000,
    reservableCores: Array.from({ length: totalCores }, (_, core) => core),
    ...changes,
  },
});
const asking = (id: string, resources: object, Count = 1) =>
  jobOf({ ID: id, TaskGroups: [groupOf({ Count }, { Resources: { CPU: 0, MemoryMB: 10, ...resources } })] });
const reservedBy = (harness: SchedulerHarness, jobId: string) =>
  harness.live(jobId).map(({ allocatedResources }) => allocatedResources?.tasks['main']?.cpu);

async function submit(harness: SchedulerHarness, id: string, resources: object, count = 1) {
  harness.job(asking(id, resources, count));
  return harness.process({ jobId: id });
}

describe('cores', () => {
  test('are assigned to one task each, with their share of the processors', async () => {
    const harness = new SchedulerHarness();
    harness.node('node-0', withCores(4));
    await submit(harness, 'pair', { Cores: 2 });
    const done = await submit(harness, 'single', { Cores: 1 }, 3);
    expect(reservedBy(harness, 'pair')).toEqual([{ cpuShares: 2_000, cores: [0, 1] }]);
    expect(reservedBy(harness, 'single')).toEqual([
      { cpuShares: 1_000, cores: [2] },
      { cpuShares: 1_000, cores: [3] },
    ]);
    expect(done.failedTgAllocs['front']).toMatchObject({ nodesExhausted: 1, dimensionExhausted: { cores: 1 } });
  });

  test('are free again when their allocation has ended', async () => {
    const harness = new SchedulerHarness();
    harness.node('node-0', withCores(2));
    await submit(harness, 'old', { Cores: 2 });
    harness.end(harness.live('old'), 'complete');
    await submit(harness, 'new', { Cores: 1 });
    expect(reservedBy(harness, 'new')).toEqual([{ cpuShares: 1_000, cores: [0] }]);
  });

  test('are not available on nodes that cannot keep other tasks away', async () => {
    const harness = new SchedulerHarness({ nodes: 1 });
    const done = await submit(harness, 'own', { Cores: 1 });
    expect(done.failedTgAllocs['front']).toMatchObject({ dimensionExhausted: { cores: 1 } });
    await submit(harness, 'shared', { CPU: 500 });
    expect(reservedBy(harness, 'shared')).toEqual([{ cpuShares: 500 }]);
  });

  test('that no task may use are no capacity', () => {
    const { resources } = withCores(4, { disabledCores: [0, 3] });
    expect(capacityOf(nodeOf('x', { resources })).cpuShares).toBe(2_000);
  });

  test('are not all reserved while tasks share them, however much processor time the node claims to have', async () => {
    const harness = new SchedulerHarness();
    harness.node('node-0', withCores(2, { cpuShares: 100_000 }));
    await submit(harness, 'shared', { CPU: 500 });
    const done = await submit(harness, 'own', { Cores: 1 }, 2);
    expect(harness.live('own')).toHaveLength(1);
    expect(done.failedTgAllocs['front']).toMatchObject({ dimensionExhausted: { cores: 1 } });
  });
});

const step = fc.oneof(
  fc.record({
    kind: fc.constant('submit' as const),
    id: fc.integer({ min: 0, max: 4 }),
    count: fc.integer({ min: 0, max: 4 }),
    cores: fc.integer({ min: 0, max: 3 }),
  }),
  fc.record({ kind: fc.constant('end' as const), allocation: fc.nat(), as: fc.constantFrom('complete', 'failed') }),
);

test('never belong to two tasks, wherever jobs are placed', async () => {
  const nodes = fc.array(fc.integer({ min: 1, max: 6 }), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.asyncProperty(nodes, fc.array(step, { maxLength: 20 }), fc.nat(), async (sizes, steps, seed) => {
      const harness = new SchedulerHarness({ seed });
      for (const [i, size] of sizes.entries()) harness.node(`node-${i}`, withCores(size));
      for (const current of steps) {
        if (current.kind === 'submit') {
          const { id, count, cores } = current;
          await submit(harness, `job-${id}`, cores > 0 ? { Cores: cores } : { CPU: 300 }, count);
        } else {
          const running = harness.region.allocations().filter((each) => !isTerminalAllocation(each));
          const chosen = running[current.allocation % running.length];
          if (chosen !== undefined) harness.end([chosen], current.as);
        }
        for (const [i, size] of sizes.entries()) {
          const there = harness.region
            .allocations()
            .filter((each) => each.nodeId === `node-${i}` && !isTerminalAllocation(each))
            .map(({ allocatedResources }) => allocatedResources?.tasks['main']?.cpu?.cores);
          const reserved = there.flatMap((cores) => cores ?? []);
          expect(new Set(reserved).size).toBe(reserved.length);
          expect(reserved.every((core) => core < size)).toBe(true);
          if (there.includes(undefined)) expect(reserved.length).toBeLessThan(size);
        }
      }
    }),
    { numRuns: 60 },
  );
});
