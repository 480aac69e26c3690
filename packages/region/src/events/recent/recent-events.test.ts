import { afterEach, beforeEach, expect, test } from '@jest/globals';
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
