import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE, type Job } from '@steppe/domain';
import { runSync } from '@steppe/runtime/internal';
import { JOB_CHILDREN, NAMESPACES, PERIODIC_LAUNCHES } from '@steppe/state/internal';
import { readHealth } from '../jobs/health/read-health.js';
import { Launches } from '../testing/launches.js';
import { childLabels } from './child-labels.js';
import { pendingLaunchMs } from './launch-times.js';

let region: Launches;
beforeEach(async () => {
  region = new Launches();
  await region.start();
});
afterEach(() => region.stop());

const EVERY_TEN = { Specs: ['*/10 * * * * * *'] };
/** Ids of children without that of their parent. */
const launched = (): readonly string[] => region.children().map(({ id }) => id.replace('nightly/', ''));

describe('a periodic job', () => {
  test('is launched at each due time as a copy with an evaluation', async () => {
    await region.submit({ Periodic: EVERY_TEN, Priority: 70, Meta: { a: 'b' } });
    await region.settle(25_000);
    expect(launched()).toEqual(['periodic-1010', 'periodic-1020']);
    const [child] = region.children();
    expect(child).toMatchObject({
      name: 'nightly/periodic-1010',
      parentId: 'nightly',
      periodic: undefined,
      meta: { a: 'b' },
      version: 0,
      status: 'pending',
    });
    const evaluations = region.evaluations().filter(({ triggeredBy }) => triggeredBy === 'periodic-job');
    expect(evaluations.map(({ jobId, priority, type }) => `${jobId} ${priority} ${type}`).toSorted()).toEqual([
      'nightly/periodic-1010 70 batch',
      'nightly/periodic-1020 70 batch',
    ]);
    expect(region.evaluations().filter(({ jobId }) => jobId === 'nightly')).toEqual([]);
  });

  test('gives its children its version as their first one, without its tag', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    await region.submit({ Periodic: EVERY_TEN, Priority: 60 });
    await region.settle(10_000);
    expect(region.children()).toMatchObject([{ version: 1, stable: false, versionTag: undefined }]);
  });

  test('is due from the time of its registration on, and no longer once it is stopped', async () => {
    await region.settle(9_900);
    await region.submit({ Periodic: EVERY_TEN });
    await region.settle(200);
    expect(launched()).toEqual(['periodic-1010']);
    await region.jobs.deregister(region.key, { purge: false, evalPriority: 0, noShutdownDelay: false });
    await region.settle(60_000);
    expect([launched(), region.job()?.status]).toEqual([['periodic-1010'], 'dead']);
    await region.submit({ Periodic: EVERY_TEN });
    await region.settle(10_000);
    expect(launched()).toEqual(['periodic-1010', 'periodic-1080']);
  });

  test('is not launched while its namespace rules it out', async () => {
    const enable = (EnabledTaskDrivers: readonly string[]) =>
      region.state.transact((tx) => {
        tx.put(
          NAMESPACES,
          NAMESPACE_WIRE.decode({ Name: 'default', Capabilities: { EnabledTaskDrivers } }, 'Namespace'),
        );
      });
    await region.submit({ Periodic: EVERY_TEN });
    await enable(['other']);
    await region.settle(25_000);
    await enable([]);
    await region.settle(10_000);
    expect(launched()).toEqual(['periodic-1030']);
  });

  test('is not launched if it is disabled or has no further time', async () => {
    await region.submit({ Periodic: { ...EVERY_TEN, Enabled: false } });
    await region.settle(60_000);
    await region.submit({ Periodic: { Specs: ['0 0 31 2 *'] } });
    await region.settle(60_000);
    expect(launched()).toEqual([]);
  });

  test('leaves nothing behind when it is purged but its children', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    await region.settle(10_000);
    await region.jobs.deregister(region.key, { purge: true, evalPriority: 0, noShutdownDelay: false });
    await region.settle(60_000);
    const snapshot = region.state.snapshot();
    expect([snapshot.rows(PERIODIC_LAUNCHES), snapshot.rows(JOB_CHILDREN)]).toEqual([[], []]);
    expect(launched()).toEqual(['periodic-1010']);
  });
});

describe('with prohibit_overlap, a launch', () => {
  const periodic = { ...EVERY_TEN, ProhibitOverlap: true };

  test('is skipped while an earlier one waits or runs, and not made up for', async () => {
    await region.submit({ Periodic: periodic });
    await region.settle(35_000);
    expect(launched()).toEqual(['periodic-1010']);
    await region.addNode('n1');
    await region.settle();
    await region.startAll(region.children()[0]?.id);
    await region.settle(10_000);
    expect(launched()).toEqual(['periodic-1010']);
    for (const each of region.live(region.children()[0]?.id)) await region.report(each, 'complete');
    region.changeLeader();
    await region.settle(2_000);
    expect(launched()).toEqual(['periodic-1010']);
    await region.settle(10_000);
    expect(launched()).toEqual(['periodic-1010', 'periodic-1050']);
  });

  test('can still be forced', async () => {
    await region.submit({ Periodic: periodic });
    await region.settle(11_000);
    await region.periodic.force(region.key);
    expect(launched()).toEqual(['periodic-1010', 'periodic-1011']);
  });
});

describe('a forced launch', () => {
  test('gets the next free second, and so does one that is due then', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    await region.settle(9_000);
    await Promise.all([region.periodic.force(region.key), region.periodic.force(region.key)]);
    expect(launched()).toEqual(['periodic-1009', 'periodic-1010']);
    await region.settle(11_000);
    expect(launched()).toEqual(['periodic-1009', 'periodic-1010', 'periodic-1011', 'periodic-1020']);
  });

  test.each([
    [{ Periodic: { ...EVERY_TEN, Enabled: false } }, 'can\'t force run non-tracked job "nightly" (default)'],
    [{ Periodic: EVERY_TEN, ParameterizedJob: {} }, 'can\'t force run non-tracked job "nightly" (default)'],
    [{}, "can't force launch non-periodic job"],
  ])('is refused for %j', async (changes, problem) => {
    await region.submit(changes);
    await expect(region.periodic.force(region.key)).rejects.toThrow(problem);
  });
});

describe('a new leader', () => {
  test('launches a job once, however many times were missed, and then when it is due', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    await region.settle(10_000);
    region.loseLeader();
    await region.settle(37_000);
    region.changeLeader();
    await region.settle(4_000);
    expect(launched()).toEqual(['periodic-1010', 'periodic-1047', 'periodic-1050']);
  });

  test('schedules jobs that an earlier version of Steppe only stored', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    region.loseLeader();
    await region.state.transact((tx) => tx.delete(PERIODIC_LAUNCHES, 'default/nightly'));
    await region.settle(45_000);
    region.changeLeader();
    await region.settle(10_000);
    expect(launched()).toEqual(['periodic-1050']);
  });
});

test('a clock that is set back repeats no launch, and one that is set forward leads to a single one', async () => {
  await region.submit({ Periodic: EVERY_TEN });
  await region.settle(20_000);
  region.shiftClock(-15_000);
  await region.settle(14_000);
  expect(launched()).toEqual(['periodic-1010', 'periodic-1020']);
  region.shiftClock(3_600_000);
  await region.settle(31_000);
  const times = launched().map((id) => Number(id.replace('periodic-', '')));
  expect(times.filter((time) => time > 1_030 && time < 4_600)).toEqual([]);
  expect(times.filter((time) => time >= 4_600).length).toBeLessThanOrEqual(5);
});

describe('a corrected clock', () => {
  const DAY = 86_400_000;
  async function visit(offsetMs: number, forMs: number): Promise<void> {
    region.shiftClock(offsetMs);
    await region.settle(forMs);
    region.shiftClock(-offsetMs);
  }

  test.each([DAY, 600_000, -600_000])('resumes the launches at once, after it was off by %d ms', async (offsetMs) => {
    await region.submit({ Periodic: EVERY_TEN });
    await visit(offsetMs, 22_000);
    await region.settle(10_000);
    expect(launched()).toContain('periodic-1030');
  });

  test('skips the launches that were made early, and says so', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    await visit(60_000, 22_000);
    await region.settle(40_000);
    expect(pendingLaunchMs(region.state.snapshot(), region.job() as Job, region.clock.now())).toBe(1_090_000);
    await region.settle(30_000);
    expect(launched()).toEqual([30, 40, 50, 60, 61, 70, 80, 90].map((second) => `periodic-10${second}`));
  });

  test.each([DAY / 2, -60 * DAY])('leaves one daily launch, after a leader that was off by %d ms', async (offsetMs) => {
    region.shiftClock(100 * DAY);
    await region.submit({ Periodic: { Specs: ['0 3 * * *'] } });
    region.loseLeader();
    const visited = visit(offsetMs, 8_000);
    region.changeLeader();
    await visited;
    await region.settle(2_000);
    await visit(DAY / 8, 2_000);
    expect(launched()).toHaveLength(1);
  });
});

test('the health of a job shows an overdue launch', async () => {
  const health = () => {
    const reading = { reader: region.state.snapshot(), nowMs: region.clock.now(), didReadNodes: () => undefined };
    return runSync(readHealth(region.job() as Job, reading));
  };
  await region.submit({ Periodic: EVERY_TEN });
  region.loseLeader();
  expect(health()).toMatchObject({ health: { status: 'healthy' }, untilMs: 1_040_000 });
  await region.settle(40_000);
  expect(health().health).toMatchObject({ status: 'blocked', reason: expect.stringContaining('overdue') });
});

test('a launch that is late keeps its time, unless another one was due since', async () => {
  await region.submit({ Periodic: { Specs: ['0 30 0 * * * *'] } });
  // At 00:30:07.
  region.shiftClock(807_000);
  await region.settle(30_000);
  expect(launched()).toEqual(['periodic-1800']);
});

describe('the children of a job', () => {
  const counts = () => region.state.snapshot().get(JOB_CHILDREN, 'default/nightly');
  const ended = ({ id }: Job) => region.jobs.deregister({ namespace: 'default', id }, PURGE);
  const PURGE = { purge: true, evalPriority: 0, noShutdownDelay: false };

  test('are counted by status, also when they are deleted', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    await region.settle(20_000);
    expect(counts()).toMatchObject({ pending: 2, running: 0, dead: 0 });
    await region.addNode('n1');
    await region.settle();
    expect(counts()).toMatchObject({ pending: 0, running: 2, dead: 0 });
    const [first, second] = region.children() as [Job, Job];
    for (const each of region.live(first.id)) await region.report(each, 'complete');
    expect(counts()).toMatchObject({ pending: 0, running: 1, dead: 1 });
    await ended(first);
    await ended(second);
    expect(counts()).toMatchObject({ pending: 0, running: 0, dead: 2 });
  });

  test('keep their parent when they are stopped, and are found by a later job with the same id', async () => {
    await region.submit({ Periodic: EVERY_TEN });
    await region.settle(20_000);
    const [first] = region.children() as [Job, Job];
    await region.jobs.deregister(first, { ...PURGE, purge: false });
    expect(region.children()).toMatchObject([{ parentId: 'nightly', stop: true }, { parentId: 'nightly' }]);
    await region.jobs.deregister(region.key, PURGE);
    await region.submit({ Periodic: EVERY_TEN });
    expect(counts()).toMatchObject({ pending: 1, running: 0, dead: 1 });
  });
});

test.each([
  ['nightly', '', {}],
  ['nightly/periodic-1010', 'nightly', { parent_id: 'nightly', periodic_id: '1010' }],
  ['nightly/dispatch-x-1-a', 'nightly', { parent_id: 'nightly', dispatch_id: 'x-1-a' }],
])('the metrics of %s name its parent', (id, parentId, labels) => {
  expect(childLabels({ id, parentId })).toEqual(labels);
});
