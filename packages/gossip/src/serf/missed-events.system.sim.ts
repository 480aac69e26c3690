import { afterEach, expect, test } from '@jest/globals';
import { SerfCluster, type SerfClusterOptions } from '../simulation/serf-cluster.js';
import { MemorySnapshotStore } from '../snapshot/memory-snapshot-store.js';

/** Several rounds of push/pulls. */
const SETTLE_MS = 240_000;

let cluster: SerfCluster;
let reports: Map<string, number[]>;
let sent: number;
afterEach(() => cluster.stop());

async function start(options: Partial<SerfClusterOptions> = {}): Promise<void> {
  cluster = await SerfCluster.joined({ size: 5, seed: 1, ...options });
  reports = new Map();
  sent = 0;
  for (const { name } of cluster.members) watch(name);
}

function watch(name: string): void {
  reports.set(name, []);
  cluster.serf(name).onMissedEvents(({ count }) => reports.get(name)?.push(count));
}

async function send(senders: readonly string[], count: number, gapMs: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    for (const name of senders) cluster.serf(name).userEvent('invalidate', Buffer.from(`key-${(sent += 1)}`));
    if (gapMs > 0) await cluster.clock.advance(gapMs);
  }
}

const sum = (counts: readonly number[] = []): number => counts.reduce((total, count) => total + count, 0);

/** Expects that each member was told exactly how many events it lost. @returns the total */
async function expectAllReported(): Promise<number> {
  await cluster.clock.advance(SETTLE_MS);
  const lost = cluster.members.map(({ events }) => sent - events.filter(({ type }) => type === 'user').length);
  expect(cluster.members.map(({ name }) => sum(reports.get(name)))).toEqual(lost);
  expect(cluster.members.map(({ name }) => reports.get(name)?.length !== 0)).toEqual(lost.map((count) => count > 0));
  return sum(lost);
}

test.each([1, 2, 3])('1,000 events 10 ms apart with loss: every lost one is reported (seed %d)', async (seed) => {
  await start({ seed });
  cluster.network.setConditions({ lossRate: 0.25, jitterMs: 20, duplicateRate: 0.05 });
  await send(['n0'], 1_000, 10);
  expect(await expectAllReported()).toBeGreaterThan(0);
});

test('a burst of 2,000 events is reported once', async () => {
  await start();
  await send(['n0'], 2_000, 0);
  expect(await expectAllReported()).toBeGreaterThan(0);
  expect(reports.get('n1')).toHaveLength(1);
});

test.each([1, 2])('lost events that share their Lamport time with others are reported (seed %d)', async (seed) => {
  await start({ seed });
  cluster.network.setConditions({ lossRate: 0.2 });
  await send(['n0', 'n1', 'n2'], 800, 20);
  expect(await expectAllReported()).toBeGreaterThan(0);
});

test('events that a push/pull recovers cause no report', async () => {
  await start();
  cluster.network.setConditions({ lossRate: 0.3, duplicateRate: 0.2, reorderRate: 0.2, reorderMs: 500 });
  await send(['n0', 'n3'], 1_200, 400);
  expect(await expectAllReported()).toBe(0);
});

const partition = (): void => {
  const hosts = cluster.members.map(({ host }) => host);
  cluster.network.partition(hosts.slice(0, 3), hosts.slice(3));
};

test('both sides of a partition learn what they have missed', async () => {
  await start();
  partition();
  await send(['n4'], 3, 100);
  await send(['n0'], 700, 100);
  cluster.network.heal();
  await expectAllReported();
  expect(reports.get('n1')).not.toEqual([]);
});

test('a partition that outlasts the fingerprints is reported as a possible loss', async () => {
  await start();
  partition();
  await cluster.until(() => cluster.status('n0', 'n4') === 'failed', SETTLE_MS);
  await send(['n0'], 9_000, 0);
  cluster.network.heal();
  await cluster.until(() => cluster.status('n0', 'n4') === 'alive' && reports.get('n0')?.length !== 0, SETTLE_MS);
  expect(sum(reports.get('n0'))).toBe(0);
});

test('a member that restarts from its snapshot is told what it has missed since', async () => {
  const stores = new Map(['n0', 'n1'].map((name) => [name, new MemorySnapshotStore()]));
  await start({
    size: 2,
    options: { ignoreOldEvents: false },
    snapshotStore: (name) => stores.get(name) as MemorySnapshotStore,
  });
  await send(['n0'], 10, 1_000);
  const { host } = cluster.member('n1');
  await cluster.kill('n1');
  await send(['n0'], 600, 100);
  await cluster.until(() => cluster.isQuiet() || cluster.status('n0', 'n1') === 'failed', SETTLE_MS);
  await cluster.boot('n1', host);
  watch('n1');
  await cluster.clock.advance(SETTLE_MS);
  expect(sum(reports.get('n1'))).toBe(600 - 512);
});

test('a join that ignores old events causes no report', async () => {
  await start({ size: 2 });
  await send(['n0'], 600, 100);
  await cluster.boot('late', '10.9.9.9');
  watch('late');
  await cluster.join('late', 'n0', { ignoreOldEvents: true });
  await cluster.clock.advance(SETTLE_MS);
  expect(reports.get('late')).toEqual([]);
});

test('a sender is told when its queue drops events, and of the rest when it stops', async () => {
  await start({ size: 2, options: { maxQueueDepth: 100 } });
  const dropped: number[] = [];
  cluster.serf('n0').onDroppedEvents(({ count }) => dropped.push(count));
  await send(['n0'], 130, 0);
  await cluster.clock.advance(10);
  expect(dropped).toEqual([30]);
  await cluster.kill('n0');
  await cluster.clock.advance(5_000);
  expect(dropped).toEqual([30, 100]);
});
