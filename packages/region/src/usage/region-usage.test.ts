import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { JOB_WIRE, STORED_ALLOCATION_WIRE, type Allocation, type Node } from '@steppe/domain';
import { USAGE_INTERVAL_MS, type UsageHistory } from '@steppe/domain/internal';
import { runSync } from '@steppe/runtime/internal';
import { JOB_VERSIONS, JOBS, type JobRow, type Leadership } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { RegionFixture } from '../testing/region-fixture.js';
import { JobHistories } from './job-histories.js';
import { RegionUsage } from './region-usage.js';
import { UsageLedger } from './usage-ledger.js';

const MIB = 2 ** 20;
const namespace = 'default';
const secret = new Secret('node-secret');
const [ONE, TWO] = ['11111111-0000-4000-8000-000000000000', '22222222-0000-4000-8000-000000000000'];

let region: RegionFixture;
let usage: RegionUsage;
const createUsage = (leadership: Leadership): RegionUsage => {
  const { state, clock, logger } = region;
  return new RegionUsage({ state, clock, logger, leadership, fetchPoints: async (_, slot) => usage.pointsFrom(slot) });
};

beforeEach(async () => {
  region = new RegionFixture({ isScheduling: false });
  await region.state.start();
  await region.nodes.start();
  for (const id of [ONE, TWO]) await region.addNode(id);
  // The nodes stay ready without heartbeats.
  await region.nodes.stop();
  usage = createUsage(region.leadership);
  await usage.start();
});
afterEach(async () => {
  await usage.stop();
  await region.state.stop();
});

const resources = (memoryMaxMb = 0) => ({
  tasks: { t: { cpu: { cpuShares: 100 }, memory: { memoryMb: 10, memoryMaxMb } } },
});

const place = (id: string, jobId: string, changes: Partial<Allocation> = {}) =>
  region.state.transact((tx) => {
    const common = { namespace, nodeId: ONE, desiredStatus: 'run', clientStatus: 'running' } as const;
    tx.put(ALLOCATIONS, {
      ...STORED_ALLOCATION_WIRE.empty,
      ...common,
      id,
      jobId,
      allocatedResources: resources(),
      ...changes,
    });
  });

async function putJob(id: string): Promise<JobRow> {
  await region.state.transact((tx) => {
    tx.put(
      JOB_VERSIONS,
      JOB_WIRE.decode({ ID: id, Namespace: namespace, Type: 'batch', TaskGroups: [{ Name: 'g' }] }, 'Job'),
    );
    tx.put(JOBS, { namespace, id, version: 0, status: 'running' });
  });
  return region.state.snapshot().get(JOBS, `${namespace}/${id}`) as JobRow;
}

const report = (id: string, used: Readonly<Record<string, number>> = {}, cpuMhz = 500): number =>
  usage.report(
    { id, secret },
    {
      host: { cpuMhz, memoryBytes: MIB },
      allocations: Object.entries(used).map(([allocation, mhz]) => ({ id: allocation, cpuMhz: mhz, memoryBytes: MIB })),
    },
  );
const ofJob = (id: string) => runSync(usage.current()).ofJob(`${namespace}/${id}`);
const ofNode = (id: string) => runSync(usage.current()).ofNode(region.node(id) as Node);
const cpuOf = ({ points }: UsageHistory) => points.map((point) => point?.cpu.used ?? null);
const pass = (intervals: number) => region.settle(intervals * USAGE_INTERVAL_MS);

test('follows allocations as they are placed, changed and ended', async () => {
  await place('a', 'web');
  await place('b', 'web', { nodeId: TWO, allocatedResources: resources(30) });
  expect(ofJob('web').memory).toEqual({ used: null, reserved: 20 * MIB, total: 40 * MIB });
  report(ONE, { a: 7 });
  report(TWO, { b: 8 });
  await place('b', 'web', { nodeId: TWO, allocatedResources: resources(-1) });
  expect(ofJob('web')).toEqual({
    cpu: { used: 15, reserved: 200, total: null },
    memory: { used: 2 * MIB, reserved: 20 * MIB, total: null },
  });
  await place('b', 'web', { nodeId: TWO, clientStatus: 'failed' });
  expect(ofJob('web').cpu).toMatchObject({ used: 7, reserved: 100 });
  await region.state.transact((tx) => tx.delete(ALLOCATIONS, 'a'));
  expect(ofJob('web').cpu).toMatchObject({ used: 0, reserved: 0 });
  expect(ofNode(ONE).cpu).toMatchObject({ used: 500, reserved: 0 });
});

test('commits during the first count are not lost', async () => {
  for (let n = 0; n < 40; n += 1) await place(`a${n}`, 'web');
  const ledger = new UsageLedger(region.state.snapshot(), region.clock);
  region.state.onDidCommit((commit) => commit && ledger.apply(commit, region.state.snapshot()));
  ledger.load().next();
  for (let n = 0; n < 39; n += 1) await place(`a${n}`, 'web', { clientStatus: 'complete' });
  runSync(ledger.load());
  expect(ledger.ofJob('default/web').cpu.reserved).toBe(100);
});

test('a parent sums its children, but not a job whose namespace has its name', async () => {
  await place('a', 'tick/periodic-1');
  await place('b', 'tick/dispatch-2');
  await place('c', 'periodic-3');
  report(ONE, { a: 1, b: 2, c: 4 });
  expect(ofJob('tick').cpu).toMatchObject({ used: 3, reserved: 200 });
  expect(ofJob('tick/dispatch-2').cpu.used).toBe(2);
  expect(runSync(usage.current()).ofJob(namespace).cpu.reserved).toBe(0);
});

test('a node reports only on itself and its own allocations, once each and within its capacity', async () => {
  await place('own', 'web');
  await place('other', 'bank', { nodeId: TWO });
  const own = { id: 'own', cpuMhz: 1e15, memoryBytes: -5 };
  const sent = { host: own, allocations: [own, own, { ...own, id: 'other' }, { ...own, id: 'none' }] };
  usage.report({ id: ONE, secret }, sent);
  const { total } = ofNode(ONE).cpu;
  for (const point of [ofJob('web'), ofNode(ONE)])
    expect(point).toMatchObject({ cpu: { used: total }, memory: { used: 0 } });
  expect(ofJob('bank').cpu.used).toBeNull();
  expect(() => usage.report({ id: TWO, secret: new Secret('wrong') }, sent)).toThrow('secret ID does not match');
});

test('a partial sum counts only after every node has had its turn, and silent nodes expire', async () => {
  await place('a', 'web');
  await place('b', 'web', { nodeId: TWO });
  const now = () => [cpuOf(runSync(usage.regionHistory())).at(-1), ofJob('web').cpu.used, ofNode(ONE).cpu.used];
  report(ONE, { a: 7 });
  expect(now()).toEqual([null, null, 500]);
  await pass(2);
  expect(now()).toEqual([500, 7, 500]);
  expect(ofNode(TWO).cpu.used).toBeNull();
  await pass(2);
  expect(now()).toEqual([null, null, null]);
});

test('nodes of large regions report less often', async () => {
  const node = region.node(ONE) as Node;
  const intervals: number[] = [];
  for (const count of [0, 300, 1_200]) {
    await region.state.transact((tx) => {
      for (let n = 0; n < count; n += 1) tx.put(NODES, { ...node, id: `node-${n}` });
    });
    intervals.push(report(ONE));
  }
  expect(intervals).toEqual([15_000, 30_000, 60_000]);
});

test('a job does not inherit the history of a purged one', async () => {
  const job = await putJob('web');
  await place('a', 'web');
  for (const mhz of [1, 2, 3]) {
    report(ONE, { a: mhz });
    await pass(1);
  }
  expect(cpuOf(runSync(usage.jobHistory(job)))).toEqual([1, 2, 3]);
  await region.state.transact((tx) => tx.delete(JOBS, 'default/web'));
  expect(runSync(usage.jobHistory(await putJob('web'))).points).toHaveLength(1);
});

test('the number of histories is bounded, and idle jobs make room', async () => {
  const jobs = [await putJob('a'), await putJob('b'), await putJob('c')];
  const histories = new JobHistories(2);
  const keptAt = (slot: number): readonly string[] => {
    const ledger = new UsageLedger(region.state.snapshot(), region.clock);
    runSync(ledger.load());
    runSync(histories.record(slot, ledger, region.state.snapshot()));
    return jobs.filter((job) => histories.ringOf(job) !== undefined).map(({ id }) => id);
  };
  for (const { id } of jobs) await place(id, id);
  expect(keptAt(1)).toEqual(['a', 'b']);
  await place('a', 'a', { clientStatus: 'complete' });
  expect(keptAt(2)).toEqual(['b', 'c']);
  await place('b', 'b', { clientStatus: 'complete' });
  expect(keptAt(3)).toEqual(['b', 'c']);
  expect(keptAt(242)).toEqual(['c']);
});

test('the history of the region survives a change of leader', async () => {
  for (const mhz of [1, 2, 3]) {
    for (const id of [ONE, TWO]) report(id, {}, mhz);
    await pass(1);
  }
  const leadership = {
    isLeader: false,
    leader: () => region.leadership.leader(),
    peers: () => [],
    term: 1,
    onDidChange: () => () => undefined,
  };
  const follower = createUsage(leadership);
  await follower.start();
  await pass(1);
  await usage.stop();
  leadership.isLeader = true;
  await pass(1);
  expect(cpuOf(runSync(follower.regionHistory()))).toEqual([null, 2, 4, 6, 6, null]);
  await follower.stop();
});
