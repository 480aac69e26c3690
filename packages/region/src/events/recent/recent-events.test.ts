import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NODE_EVICTIONS } from '@steppe/state/internal';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RegionFixture } from '../../testing/region-fixture.js';
import { MAX_EVENTS_PER_TOPIC, type RecentEvent } from './recent-event.js';
import { RecentEvents } from './recent-events.js';
import { ServerEvents } from './server-events.js';

const FAILURE: RecentEvent = {
  key: 'b',
  index: 0,
  timeMs: 1,
  topic: 'Server',
  namespace: '',
  id: 'b',
  name: 'b',
  level: 'error',
  message: 'Server failed',
};

const logger = new RecordingLogger();
let region: RegionFixture;
let clock: SimClock;
beforeEach(async () => {
  [region, clock] = [new RegionFixture(), new SimClock()];
  await region.start();
});
afterEach(() => region.stop());

async function start(directory?: string): Promise<RecentEvents> {
  const events = new RecentEvents(directory, { state: region.state, clock, logger });
  await events.start();
  return events;
}

const linesOf = (events: RecentEvents): readonly string[] =>
  events.list().map(({ name, message }) => `${name}: ${message}`);

test('a version has one event, which an older copy does not take back', async () => {
  const events = await start();
  await region.addNode('n1');
  await region.run();
  const earlier = events.list();
  await region.settle();
  events.add(earlier);
  expect(events.list().filter(({ topic }) => topic === 'Job')).toMatchObject([
    { message: 'Deployment of version 0 started' },
  ]);
});

test('events are saved without a shutdown', async () => {
  const directory = createTempDirectory();
  (await start(directory)).add([FAILURE]);
  await clock.advance(1_000);
  await eventually(() => readFileSync(join(directory, 'recent-events.json')));
  expect((await start(directory)).list()).toEqual([FAILURE]);
});

test('the state makes up for a corrupt file', async () => {
  const events = await start();
  await region.addNode('n1');
  await region.run();
  await region.settle();
  const directory = createTempDirectory();
  writeFileSync(join(directory, 'recent-events.json'), '[{');
  expect(linesOf(await start(directory))).toEqual(linesOf(events));
});

test('a busy topic loses its oldest events, and no others', async () => {
  const events = await start();
  events.add([FAILURE]);
  for (let timeMs = 1; timeMs <= 5_000; timeMs += 1)
    events.add([{ ...FAILURE, topic: 'Job', key: `${timeMs}`, timeMs }]);
  expect(events.list()).toHaveLength(MAX_EVENTS_PER_TOPIC + 1);
  expect([events.list()[0]?.timeMs, events.list().at(-1)]).toEqual([5_000, FAILURE]);
});

test('servers agree on one event for each change', async () => {
  const statuses = { a: 'alive', b: 'alive', c: 'alive' };
  const watchers = new Map<string, ServerEvents>();
  const histories: RecentEvents[] = [];
  for (const own of ['a', 'b']) {
    const events = await start();
    const watcher = new ServerEvents({
      events,
      servers: () =>
        Object.entries(statuses).map(([id, status]) => ({ id, name: id, address: id, status, isSelf: id === own })),
      leadership: { isLeader: own === 'a', term: 1, leader: () => undefined },
      ask: async (address) => watchers.get(address)?.share(),
      clock,
      logger,
    });
    histories.push(events);
    watchers.set(own, watcher);
    await watcher.start();
    await clock.advance(300);
  }
  for (const status of ['failed', 'alive', 'left']) {
    statuses.c = status;
    await clock.advance(10_000);
  }
  const expected = [
    'c: Server left',
    'c: Server joined',
    'c: Server failed',
    'b: Server joined',
    'a: Server became the leader',
    'a: Server joined',
  ];
  expect(histories.map(linesOf)).toEqual([expected, expected]);
});

test('a server that was stopped has not failed, but one that fails after its return has', async () => {
  const events = await start();
  const messages = ['Server was stopped', 'Server failed', 'Server joined', 'Server failed'];
  events.add(messages.map((message, at) => ({ ...FAILURE, key: `${at}`, timeMs: 60_000 * at, message })));
  expect(linesOf(events)).toEqual(['b: Server failed', 'b: Server joined', 'b: Server was stopped']);
});

test('an eviction is an event, also for a server that learns of it from the state', async () => {
  const events = await start();
  const eviction = {
    nodeId: 'n',
    name: 'worker',
    nodePool: '',
    evictedAtMs: 5,
    isAdmissionKnown: true,
    omittedExposures: 0,
  };
  const lists = { certificateKeys: [], revokedKeys: [], revokedJoinTokenIds: [], exposures: [] };
  await region.state.transact((tx) => tx.put(NODE_EVICTIONS, { ...eviction, ...lists }));
  expect([linesOf(events), linesOf(await start())]).toEqual([['worker: Node evicted'], ['worker: Node evicted']]);
});
