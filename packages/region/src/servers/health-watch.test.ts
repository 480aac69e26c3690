import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { DEFAULT_AUTOPILOT_CONFIGURATION } from '@steppe/domain/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine, type EngineFault, type Leadership } from '@steppe/state';
import { AUTOPILOT_CONFIGURATION } from '@steppe/state/internal';
import { SimClock } from '@steppe/testing';
import { HealthWatch } from './health-watch.js';
import type { RegionServer, ServerReport } from './region-server.js';

const TERM = 7;
const server = (id: string, changes: Partial<RegionServer> = {}): RegionServer => ({
  id,
  name: `${id}.global`,
  address: `${id}:4647`,
  status: 'alive',
  version: '2.0.6+steppe.0.1.0',
  isLeader: id === 'a',
  isVoter: true,
  ...changes,
});

let isLeader: boolean;
let listeners: Set<(leads: boolean) => void>;
let clock: SimClock;
let state: EngineStateStore;
let servers: readonly RegionServer[];
/** Reports by address; others do not respond. */
let answers: Map<string, ServerReport>;
let watch: HealthWatch;
beforeEach(async () => {
  isLeader = true;
  listeners = new Set();
  clock = new SimClock();
  state = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { engine: new MemoryEngine(), clock, logger: silentLogger, metrics: noMetrics },
  );
  await state.start();
  servers = [server('a'), server('b'), server('c')];
  answers = new Map();
  for (const id of ['b', 'c']) answer(id);
});
afterEach(() => watch.stop());

const answer = (id: string, changes: Partial<ServerReport> = {}): void =>
  void answers.set(`${id}:4647`, { index: state.index, term: TERM, ageMs: 1, ...changes });

async function lead(leads: boolean): Promise<void> {
  isLeader = leads;
  for (const listener of listeners) listener(leads);
  await clock.advance(0);
}

async function start({
  needsMajority = true,
  trouble,
}: {
  needsMajority?: boolean;
  trouble?: EngineFault;
} = {}): Promise<void> {
  const leadership: Leadership = {
    get isLeader() {
      return isLeader;
    },
    leader: () => undefined,
    peers: () => [],
    term: TERM,
    onDidChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const ask = async (address: string): Promise<ServerReport> => {
    const report = answers.get(address);
    if (report === undefined) throw new Error(`${address} does not answer`);
    return report;
  };
  watch = new HealthWatch(
    { needsMajority },
    { state, engine: { trouble }, leadership, servers: async () => servers, ask, clock, logger: silentLogger },
  );
  await watch.start();
}

const unhealthy = async (): Promise<readonly string[]> =>
  (await watch.latest()).servers.filter(({ isHealthy }) => !isHealthy).map(({ id }) => id);

test('all servers are healthy if each has the newest state of the leader', async () => {
  await start();
  expect(await watch.latest()).toMatchObject({
    isHealthy: true,
    failureTolerance: 1,
    servers: [
      { id: 'a', report: { index: state.index, term: TERM, ageMs: 0 } },
      { id: 'b', report: { ageMs: 1 } },
      { id: 'c' },
    ],
  });
});

describe('a server is not healthy', () => {
  test.each<[string, Partial<ServerReport>]>([
    ['if its state is too old', { ageMs: 201 }],
    ['if it follows another leader', { term: TERM - 1 }],
    ['if it is too many changes behind', { index: -250 }],
    ['if its etcd member is failing, although it reads the state from the others', { isMemberFailing: true }],
  ])('%s', async (_, report) => {
    answer('b', report);
    await start();
    expect(await unhealthy()).toEqual(['b']);
    expect(await watch.latest()).toMatchObject({ isHealthy: false, failureTolerance: 0 });
  });

  test('if it does not answer, and its last report ages until it does', async () => {
    await start();
    const stable = (await watch.latest()).servers[1]?.stableSinceMs;
    answers.delete('b:4647');
    await clock.advance(4_000);
    const [, b] = (await watch.latest()).servers;
    expect(b).toMatchObject({ isHealthy: false, report: { index: state.index, term: TERM, ageMs: 4_001 } });
    expect(b?.stableSinceMs).toBe((stable ?? 0) + 2_000);
    answer('b');
    await clock.advance(2_000);
    expect(await unhealthy()).toEqual([]);
    expect((await watch.latest()).servers[1]?.stableSinceMs).toBe((stable ?? 0) + 6_000);
  });

  test('if it leads while its own etcd member is failing', async () => {
    await start({ trouble: { code: 'ETCD_MEMBER_FAILING', message: 'etcd is failing', isWritable: false } });
    expect(await unhealthy()).toEqual(['a']);
    expect(await watch.latest()).toMatchObject({ isHealthy: false, failureTolerance: 0 });
  });

  test('if the gossip pool considers it failed, without being asked', async () => {
    servers = [server('a'), server('b', { status: 'failed' })];
    await start();
    expect(await unhealthy()).toEqual(['b']);
  });
});

test('the region’s own settings decide what is too old', async () => {
  await state.transact((tx) =>
    tx.put(AUTOPILOT_CONFIGURATION, { ...DEFAULT_AUTOPILOT_CONFIGURATION, lastContactThresholdMs: 1_000 }),
  );
  answer('b', { ageMs: 900 });
  answer('c', { ageMs: 1_001 });
  await start();
  expect(await unhealthy()).toEqual(['c']);
});

test.each([
  ['a majority of the voters', true, [1, 0, 0]],
  ['any server', false, [2, 1, 0]],
])('failures are tolerated as long as there is %s', async (_, needsMajority, tolerated) => {
  await start({ needsMajority });
  for (const [i, id] of ['b', 'c', ''].entries()) {
    expect((await watch.latest()).failureTolerance).toBe(tolerated[i]);
    answers.delete(`${id}:4647`);
    await clock.advance(2_000);
  }
});

test('servers that are no voters do not count for the tolerance', async () => {
  servers = [server('a'), server('b', { isVoter: false }), server('c', { isVoter: false })];
  await start();
  expect((await watch.latest()).failureTolerance).toBe(0);
});

test('only the leader asks, and each leader forgets what an earlier one saw', async () => {
  isLeader = false;
  await start();
  await expect(watch.latest()).rejects.toMatchObject({ code: 'NO_LEADER' });
  await lead(true);
  expect((await watch.latest()).isHealthy).toBe(true);
  await lead(false);
  await expect(watch.latest()).rejects.toMatchObject({ code: 'NO_LEADER' });
  answers.delete('c:4647');
  await lead(true);
  expect(await unhealthy()).toEqual(['c']);
});

test('a storage that cannot list its servers delays the report until it can', async () => {
  const all = servers;
  servers = undefined as never;
  await start();
  await expect(watch.latest()).rejects.toThrow();
  servers = all;
  await clock.advance(2_000);
  expect((await watch.latest()).isHealthy).toBe(true);
});

test('the leader has gauges for the health of the region', async () => {
  const gauges = (): object => {
    const found: Record<string, number> = {};
    watch.collect({ setGauge: (name, value) => void (found[name] = value) });
    return found;
  };
  await start();
  expect(gauges()).toEqual({});
  await clock.advance(0);
  expect(gauges()).toEqual({ 'nomad.autopilot.healthy': 1, 'nomad.autopilot.failure_tolerance': 1 });
  answers.clear();
  await clock.advance(2_000);
  expect(gauges()).toEqual({ 'nomad.autopilot.healthy': 0, 'nomad.autopilot.failure_tolerance': 0 });
  await lead(false);
  expect(gauges()).toEqual({});
});
