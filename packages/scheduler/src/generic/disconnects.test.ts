import { describe, expect, test } from '@jest/globals';
import type { Allocation } from '@steppe/domain';
import { withTransition } from '@steppe/domain/internal';
import { SeededRandom } from '@steppe/testing';
import { current, pass, runningJob, webJob } from '../testing/running-job.js';
import type { SchedulerHarness } from '../testing/scheduler-harness.js';

const SECOND = 1_000_000_000;
const WINDOW = { Disconnect: { LostAfter: 600 * SECOND } };
const NEVER = { ...WINDOW, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
const NO_REPLACE = { Disconnect: { LostAfter: 600 * SECOND, Replace: false } };
const ONCE = { Attempts: 1, Unlimited: false, Interval: 3_600 * SECOND, Delay: 5 * SECOND, DelayFunction: 'constant' };

async function setStatus(harness: SchedulerHarness, nodeId: string, status: 'disconnected' | 'down'): Promise<void> {
  harness.node(nodeId, { status });
  await harness.process({ triggeredBy: 'node-update' });
}

async function reconnect(harness: SchedulerHarness, nodeId: string): Promise<void> {
  harness.node(nodeId, { status: 'ready' });
  const own = harness.live().filter((each) => each.nodeId === nodeId);
  harness.report(own, { clientStatus: 'running' });
  await harness.process({ triggeredBy: 'reconnect' });
}

async function disconnected(group: object): ReturnType<typeof runningJob> {
  const { harness, first } = await runningJob(group);
  await setStatus(harness, first.nodeId, 'disconnected');
  return { harness, first };
}

describe('an allocation on a disconnected node', () => {
  test('becomes unknown, and is replaced after the delay of its reschedule policy', async () => {
    const { harness, first } = await disconnected(WINDOW);
    const nowMs = harness.clock.now();
    expect(harness.created).toMatchObject([
      {
        triggeredBy: 'max-disconnect-timeout',
        statusDescription: 'created for delayed disconnect timeout',
        waitUntilMs: nowMs + 600_000,
      },
      { triggeredBy: 'alloc-reschedule', waitUntilMs: nowMs + 30_000 },
    ]);
    expect(harness.live()).toMatchObject([
      {
        clientStatus: 'unknown',
        desiredDescription: 'alloc is unknown since its node is disconnected',
        allocStates: [{ field: 'ClientStatus', value: 'unknown', timeMs: nowMs }],
        followupEvalId: harness.created[1]?.id,
      },
    ]);
    const plans = harness.plans.length;
    await harness.process({ triggeredBy: 'node-update' });
    expect(harness.plans).toHaveLength(plans);
    await pass(harness, 30_000);
    await harness.process({ triggeredBy: 'node-update' });
    expect(harness.live()).toMatchObject([
      { id: first.id },
      { previousAllocation: first.id, rescheduleTracker: { events: [{ previousAllocId: first.id, delayMs: 30_000 }] } },
    ]);
  });

  test('uses up an attempt when it is replaced', async () => {
    const { harness } = await disconnected({ ...WINDOW, ReschedulePolicy: ONCE });
    await pass(harness, 5_000);
    await setStatus(harness, (harness.live()[1] as Allocation).nodeId, 'disconnected');
    await pass(harness, 60_000);
    await harness.process();
    expect(harness.live()).toMatchObject([{ clientStatus: 'unknown' }, { clientStatus: 'unknown' }]);
  });

  test('follows a policy that allows a replacement only after the disconnect', async () => {
    const { harness } = await disconnected(NEVER);
    harness.job(webJob({ ...WINDOW, ReschedulePolicy: ONCE }));
    await harness.process();
    expect(harness.live()).toHaveLength(1);
    await pass(harness, 5_000);
    expect(harness.live()).toHaveLength(2);
  });

  test.each([WINDOW, NEVER])('is lost and replaced when the window ends: %j', async (group) => {
    const { harness, first } = await disconnected(group);
    await pass(harness, 600_000);
    expect(current(harness, first)).toMatchObject({ clientStatus: 'lost' });
    expect(harness.live()).toMatchObject([{ previousAllocation: first.id }]);
  });

  test('is lost at once without a window', async () => {
    const { harness, first } = await disconnected({});
    expect(current(harness, first)).toMatchObject({ clientStatus: 'lost' });
  });

  test('stays unknown without replace, even if its node is down', async () => {
    const { harness, first } = await disconnected({ Disconnect: { Replace: false } });
    await setStatus(harness, first.nodeId, 'down');
    expect(harness.live()).toMatchObject([{ id: first.id, clientStatus: 'unknown' }]);
  });

  test('with stop_on_client_after is replaced only when its node has killed it', async () => {
    const { harness, first } = await runningJob({ Disconnect: { StopOnClientAfter: 25 * SECOND } });
    await setStatus(harness, first.nodeId, 'down');
    await pass(harness, 29_999);
    await harness.process();
    expect([current(harness, first).clientStatus, harness.live()]).toEqual(['lost', []]);
    await pass(harness, 1);
    expect(harness.live()).toMatchObject([{ previousAllocation: first.id }]);
  });
});

describe('when the node returns', () => {
  async function returned(Reconcile: string): ReturnType<typeof runningJob> {
    const policy = { Unlimited: true, Delay: 5 * SECOND, DelayFunction: 'constant' };
    const group = { Disconnect: { ...WINDOW.Disconnect, Reconcile }, ReschedulePolicy: policy };
    const { harness, first } = await disconnected(group);
    await pass(harness, 5_000);
    await reconnect(harness, first.nodeId);
    return { harness, first };
  }

  test.each([
    ['keep_original', 0],
    ['keep_replacement', 1],
  ])('one of two allocations stays: %s', async (strategy, stays) => {
    const { harness } = await returned(strategy);
    const both = harness.allocations();
    expect(harness.live()).toMatchObject([{ id: both[stays]?.id }]);
    expect(both[1 - stays]?.desiredDescription).toBe('alloc not needed due to disconnected client reconnect');
  });

  test('the original stays if its replacement is disconnected too', async () => {
    const { harness, first } = await disconnected({
      Disconnect: { ...WINDOW.Disconnect, Reconcile: 'keep_replacement' },
    });
    await pass(harness, 30_000);
    await setStatus(harness, (harness.live()[1] as Allocation).nodeId, 'disconnected');
    await reconnect(harness, first.nodeId);
    expect(harness.live()).toMatchObject([{ id: first.id }]);
  });

  test.each<[string, (harness: SchedulerHarness, first: Allocation) => unknown]>([
    ['fails', (harness, first) => harness.end([current(harness, first)], 'failed')],
    ['disconnects again', (harness, first) => harness.node(first.nodeId, { status: 'disconnected' })],
  ])('the original is rescheduled by its policy if it %s', async (_, happen) => {
    const { harness, first } = await returned('keep_original');
    expect(current(harness, first).followupEvalId).toBe('');
    happen(harness, first);
    await harness.process();
    expect(harness.allocations()).toHaveLength(2);
    await pass(harness, 5_000);
    expect(harness.allocations()[2]).toMatchObject({ previousAllocation: first.id });
  });

  test('an allocation that has failed meanwhile does not wait for the end of the window', async () => {
    const { harness, first } = await disconnected(NEVER);
    harness.job(webJob({ ...WINDOW, ReschedulePolicy: ONCE }));
    harness.node(first.nodeId, { status: 'ready' });
    harness.end([current(harness, first)], 'failed');
    await harness.process({ triggeredBy: 'reconnect' });
    await pass(harness, 5_000);
    expect(harness.live()).toMatchObject([{ previousAllocation: first.id }]);
  });
});

describe.each([NEVER, NO_REPLACE])('a singleton with %j', (group) => {
  test.each([1, 2, 3, 4, 5, 6, 7, 8])('gets no second copy whatever happens meanwhile (seed %i)', async (seed) => {
    const random = new SeededRandom(seed);
    const { harness, first } = await runningJob(group);
    // The first change can reach the scheduler before the disconnect does.
    harness.node(first.nodeId, { status: 'disconnected' });
    const changes: readonly (() => unknown)[] = [
      () => harness.job(webJob(group, `user-${random.uuid()}`)),
      () => harness.job(webJob({ ...group, Count: 2 })),
      () => harness.job(webJob(group)),
      () => harness.region.writeAllocations([withTransition(current(harness, first), { migrate: true })]),
      () => pass(harness, 40_000),
      () => harness.judge(harness.live().filter(({ clientStatus }) => clientStatus === 'pending')),
    ];
    const copies = (): readonly Allocation[] => harness.live().filter(({ name }) => name === first.name);
    for (let step = 0; step < 12; step += 1) {
      await changes[Math.floor(random.next() * changes.length)]?.();
      await harness.process();
      expect(copies()).toMatchObject([{ id: first.id, clientStatus: 'unknown' }]);
    }
    await reconnect(harness, first.nodeId);
    expect(copies()).toHaveLength(1);
  });
});
