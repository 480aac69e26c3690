import { expect, test } from '@jest/globals';
import type { Allocation, Node } from '@steppe/domain';
import { ALLOCATION_WIRE, withTransition } from '@steppe/domain/internal';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import fc from 'fast-check';
import { RegionFixture } from '../testing/region-fixture.js';
import { confirmMigrations, planDrains } from './drain-plan.js';

const DRAINING = ['n1', 'n2', 'n3'];
const HOUR_MS = 3_600_000;

const groups = fc.record({
  maxParallel: fc.integer({ min: 1, max: 4 }),
  /** Desired allocations that could not be placed. */
  missing: fc.constantFrom(0, 0, 1, 2),
  allocations: fc.array(
    fc.record({
      nodeId: fc.constantFrom(...DRAINING, 'spare'),
      clientStatus: fc.constantFrom('running', 'running', 'running', 'pending', 'failed'),
      healthy: fc.constantFrom(true, true, true, false, undefined),
      isMarked: fc.constantFrom(false, false, false, true),
    }),
    { minLength: 1, maxLength: 8 },
  ),
});
type Group = typeof groups extends fc.Arbitrary<infer T> ? T : never;

/** A region without a leader, so that no drainer runs besides the test. */
async function withGroup(group: Group, check: (region: RegionFixture) => Promise<void>): Promise<void> {
  const region = new RegionFixture({ isScheduling: false });
  await region.start();
  for (const id of [...DRAINING, 'spare']) await region.addNode(id);
  region.lead(false);
  const Count = group.allocations.length + group.missing;
  await region.run({}, { Count, Migrate: { MaxParallel: group.maxParallel } });
  const nowMs = region.clock.now();
  await region.state.transact((tx) => {
    const drain = { deadlineMs: HOUR_MS, ignoreSystemJobs: false, startedAtMs: nowMs };
    for (const id of DRAINING) tx.put(NODES, { ...(tx.get(NODES, id) as Node), drain });
    for (const [index, { healthy, isMarked, ...fields }] of group.allocations.entries()) {
      const allocation = {
        ...ALLOCATION_WIRE.empty,
        ...fields,
        id: `a${index}`,
        namespace: 'default',
        jobId: 'web',
        jobModifyIndex: 0,
        taskGroup: 'front',
        desiredStatus: 'run',
        deploymentStatus: { healthy, timestampMs: nowMs, canary: false, modifyIndex: 0 },
        createTimeMs: nowMs,
        modifyTimeMs: nowMs,
      };
      tx.put(ALLOCATIONS, withTransition(allocation, { migrate: isMarked }));
    }
  });
  await check(region);
  await region.stop();
}

const choose = (region: RegionFixture, afterMs = 0): readonly Allocation[] =>
  [...planDrains(region.state.snapshot(), region.clock.now() + afterMs).migrate.values()].flat();

const unmarked = (region: RegionFixture): readonly Allocation[] =>
  region.live().filter(({ desiredTransition }) => desiredTransition?.migrate !== true);

const isServing = ({ clientStatus, deploymentStatus }: Allocation): boolean =>
  clientStatus === 'running' && deploymentStatus?.healthy === true;

const ids = (allocations: readonly Allocation[]): readonly string[] => allocations.map(({ id }) => id).toSorted();

const OPTIONS = { numRuns: 200 };

test('a choice uses all of max_parallel and no more, on all nodes together', async () => {
  await fc.assert(
    fc.asyncProperty(groups, (group) =>
      withGroup(group, async (region) => {
        const minimum = group.allocations.length + group.missing - group.maxParallel;
        const serving = unmarked(region).filter(isServing);
        const movable = serving.filter(({ nodeId }) => nodeId !== 'spare');
        const chosen = choose(region);
        expect(chosen.filter(isServing)).toHaveLength(Math.max(0, Math.min(movable.length, serving.length - minimum)));
        if (serving.length < minimum)
          expect(chosen.filter(({ clientStatus }) => clientStatus === 'running')).toEqual([]);
        expect(chosen.filter(({ nodeId }) => nodeId === 'spare')).toEqual([]);
      }),
    ),
    OPTIONS,
  );
});

test('a choice holds when it is written piece by piece, and is not followed by another', async () => {
  await fc.assert(
    fc.asyncProperty(groups, (group) =>
      withGroup(group, async (region) => {
        for (const allocation of choose(region).toReversed()) {
          expect(confirmMigrations(region.state.snapshot(), [allocation.id], region.clock.now())).toHaveLength(1);
          await region.state.transact((tx) => tx.put(ALLOCATIONS, withTransition(allocation, { migrate: true })));
        }
        expect(choose(region)).toEqual([]);
      }),
    ),
    OPTIONS,
  );
});

test('a choice stays the same until the time that it names, and takes everything at the deadline', async () => {
  await fc.assert(
    fc.asyncProperty(groups, (group) =>
      withGroup(group, async (region) => {
        const { recheckAtMs } = planDrains(region.state.snapshot(), region.clock.now());
        expect(ids(choose(region, recheckAtMs - region.clock.now() - 1))).toEqual(ids(choose(region)));
        expect(ids(choose(region, HOUR_MS))).toEqual(ids(unmarked(region).filter(({ nodeId }) => nodeId !== 'spare')));
      }),
    ),
    OPTIONS,
  );
});
