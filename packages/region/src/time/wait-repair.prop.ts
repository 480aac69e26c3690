import { expect, test } from '@jest/globals';
import { DEPLOYMENTS } from '@steppe/state/internal';
import fc from 'fast-check';
import { RegionFixture } from '../testing/region-fixture.js';
import { shiftClock } from '../testing/shift-clock.js';
import { VariableLocks } from '../variables/variable-locks.js';
import { WaitRepair } from './wait-repair.js';

const DAY = 86_400_000;
const STEP_MS = 5_000;
const WAIT_MS = 120_000;
const WAIT_NS = WAIT_MS * 1e6;
/** A missed heartbeat before the wait, or the grace after a jump. */
const SLACK_MS = 45_000;

/** Begins a wait. @returns whether it is over */
type Wait = (region: RegionFixture) => Promise<() => boolean | Promise<boolean>>;

async function runBatch(region: RegionFixture, group: object = {}): Promise<void> {
  await region.run({ Type: 'batch' }, group);
  await region.settle();
  await region.startAll();
}

const WAITS: Readonly<Record<string, Wait>> = {
  'reschedule delay': async (region) => {
    await runBatch(region, { ReschedulePolicy: { Unlimited: true, Delay: WAIT_NS, DelayFunction: 'constant' } });
    for (const each of region.live()) await region.report(each, 'failed');
    return () => region.allocations().length > 1;
  },
  'progress deadline': async (region) => {
    await region.run({}, { Update: { MaxParallel: 1, HealthyDeadline: WAIT_NS / 2, ProgressDeadline: WAIT_NS } });
    return () => region.state.snapshot().rows(DEPLOYMENTS)[0]?.status === 'failed';
  },
  'drain deadline': async (region) => {
    await runBatch(region);
    const spec = { deadlineMs: WAIT_MS, ignoreSystemJobs: false };
    await region.availability.setDrain('n1', { spec, markEligible: false, meta: {} });
    return () => region.live().length === 0;
  },
  'disconnect window': async (region) => {
    await runBatch(region, { Disconnect: { LostAfter: WAIT_NS } });
    while (region.live()[0]?.clientStatus !== 'unknown') await region.settle();
    return () => region.live().length === 0;
  },
  'lock delay': async (region) => {
    await region.keys.rotate();
    const locks = new VariableLocks(region);
    const acquire = () =>
      locks.acquire({ namespace: 'default', path: 'a', items: {}, lock: { id: '', ttlMs: 10_000, delayMs: WAIT_MS } });
    await locks.start();
    await acquire();
    await region.settle(21_000);
    await locks.stop();
    return async () => (await acquire()).kind === 'done';
  },
};

/** In each step, the clock is off by this much. The wait begins in the first, and the clock is right after the last. */
const offsets = fc.array(fc.constantFrom(0, 60 * DAY, DAY, 600_000, -600_000, -DAY), { minLength: 1, maxLength: 5 });

/** How long a wait takes. @param step - runs every few seconds */
async function measure(
  wait: Wait,
  offsetMs: number,
  step: (region: RegionFixture, count: number) => void,
): Promise<number> {
  const region = new RegionFixture();
  shiftClock(region.clock, 1_000 * DAY + offsetMs);
  const repair = new WaitRepair(region);
  await region.start();
  await repair.start();
  await region.addNode('n1');
  const isOver = await wait(region);
  let count = 0;
  for (; count * STEP_MS < 3 * WAIT_MS && !(await isOver()); count += 1) {
    if (region.node('n1')?.status === 'ready') await region.beat('n1');
    await region.settle(STEP_MS - 2_000);
    step(region, count);
    await region.settle(2_000);
  }
  await repair.stop();
  await region.stop();
  return count * STEP_MS;
}

function expectFullWait(tookMs: number): void {
  expect(tookMs).toBeGreaterThanOrEqual(WAIT_MS - STEP_MS);
  expect(tookMs).toBeLessThanOrEqual(WAIT_MS + SLACK_MS);
}

test.each(Object.entries(WAITS))('a %s keeps its length while the clock jumps', async (_, wait) => {
  await fc.assert(
    fc.asyncProperty(offsets, async (all) => {
      const jump = ({ clock }: RegionFixture, at: number): void =>
        shiftClock(clock, (all[at + 1] ?? 0) - (all[at] ?? 0));
      expectFullWait(await measure(wait, all[0] ?? 0, jump));
    }),
    { numRuns: 6 },
  );
});

test.each(Object.entries(WAITS))('a %s from a leader whose clock was ahead begins anew', async (_, wait) => {
  const replaceLeader = (region: RegionFixture, at: number): void => {
    if (at > 0) return;
    region.lead(false);
    shiftClock(region.clock, -DAY);
    region.lead(true);
  };
  expectFullWait(await measure(wait, DAY, replaceLeader));
});
