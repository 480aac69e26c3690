import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { inspectState, MemoryEngine, EngineStateStore, SingleServerLeadership } from '@steppe/state';
import { NAMESPACES } from '@steppe/state/internal';
import { noMetrics } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { createReadStream, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StateBackups } from './state-backups.js';

const HOUR = 3_600_000;
let directory = '';
let clock: SimClock;
let logger: RecordingLogger;
let store: EngineStateStore;
let backups: StateBackups;

beforeEach(async () => {
  directory = join(createTempDirectory(), 'backups');
  clock = new SimClock();
  logger = new RecordingLogger();
  store = new EngineStateStore(
    { tables: [NAMESPACES] },
    { engine: new MemoryEngine(), clock, logger, metrics: noMetrics },
  );
  await store.start();
  backups = create({ intervalMs: HOUR, keep: 2 });
});
afterEach(async () => {
  await backups.stop();
  await store.stop();
});

const create = (options: { intervalMs: number; keep: number }, regionId = (): string | undefined => undefined) => {
  const server = { serverId: 's', rpcAddress: () => '', bootstrapExpect: 1 };
  return new StateBackups(
    { folder: directory, ...options },
    { state: store, leadership: new SingleServerLeadership(server, { logger }), regionId, clock, logger },
  );
};
const write = (name: string) =>
  store.transact((tx) => tx.put(NAMESPACES, { name, description: '', quota: '', meta: {} } as never));
const files = (): readonly string[] => readdirSync(directory).toSorted();

/** Lets the next snapshot become due, and waits until it has been written. */
async function due(count: number): Promise<void> {
  await eventually(async () => {
    await clock.advance(HOUR);
    expect(files().filter((name) => name.endsWith('.snap'))).toHaveLength(count);
  });
}

test('saves the state when it has changed, and keeps the newest snapshots', async () => {
  await write('one');
  await backups.start();
  await due(1);
  const [first = ''] = files();
  expect(await inspectState(createReadStream(join(directory, first)))).toMatchObject({ index: store.index });
  await clock.advance(3 * HOUR);
  expect(files()).toEqual([first]);
  await write('two');
  await due(2);
  await write('three');
  await eventually(async () => {
    await clock.advance(HOUR);
    expect(files()).not.toContain(first);
  });
  expect(files()).toHaveLength(2);
});

test('reports that the directory cannot be used, and tries again', async () => {
  await write('one');
  writeFileSync(directory, 'a file');
  await backups.start();
  await clock.advance(HOUR);
  await eventually(() => expect(logger.messages('warn')).toContain('failed to save a snapshot of the state'));
  expect(logger.faults.messages).toEqual(['automatic snapshots of the state cannot be saved']);
  rmSync(directory);
  await due(1);
  await eventually(() => expect(logger.faults.messages).toEqual([]));
});

test('an interval of 0 saves none', async () => {
  await backups.stop();
  backups = create({ intervalMs: 0, keep: 2 });
  await write('one');
  await backups.start();
  await clock.advance(24 * HOUR);
  expect(readdirSync(join(directory, '..'))).toEqual([]);
});

test('the statistics show a failure, and for how long changes have gone unsaved', async () => {
  await write('one');
  writeFileSync(directory, '');
  await backups.start();
  await clock.advance(60_000);
  await eventually(() => {
    expect(backups.stats()).toMatchObject({
      backup_exists: 'false',
      backup_age: '1m0s',
      backup_error: expect.any(String),
    });
  });
  rmSync(directory);
  await clock.advance(60_000);
  await eventually(() => {
    expect(backups.stats()).toEqual({ backup_interval: '1h0m0s', backup_exists: 'true', backup_age: '0s' });
  });
});

test('starts despite a broken link, and removes what a crash has left', async () => {
  mkdirSync(directory);
  symlinkSync('missing', join(directory, '0.snap'));
  writeFileSync(join(directory, '1.snap.unfinished'), 'half');
  await write('one');
  await backups.start();
  await due(2);
  expect(files()).toHaveLength(2);
});

test('the age in the metrics grows while snapshots fail', async () => {
  await write('one');
  writeFileSync(directory, 'a file');
  await backups.start();
  await clock.advance(3 * HOUR);
  const gauges = new Map<string, number>();
  backups.collect({ setGauge: (name, value) => void gauges.set(name, value) });
  expect(Object.fromEntries(gauges)).toEqual({
    'state.backup_age_seconds': 10_800,
    'state.backup_interval_seconds': 3_600,
  });
});

test('snapshots from a clock that was ahead do not displace newer ones', async () => {
  mkdirSync(directory);
  for (const day of [1, 2]) writeFileSync(join(directory, `2040-01-0${day}T000000.000Z.snap`), `day ${day}`);
  await write('one');
  await backups.start();
  await clock.advance(HOUR);
  await eventually(async () => {
    expect(files()).toHaveLength(2);
    const [older = '', newest = ''] = files().map((name) => join(directory, name));
    expect(readFileSync(older, 'utf8')).toBe('day 2');
    expect(await inspectState(createReadStream(newest))).toMatchObject({ index: store.index });
  });
});

test('keeps the last snapshot of a region whose database was lost', async () => {
  let regionId = 'lost';
  backups = create({ intervalMs: HOUR, keep: 1 }, () => regionId);
  const { index } = await write('one');
  await backups.start();
  await due(1);
  const [first] = files();
  regionId = 'new';
  await write('two');
  await eventually(async () => {
    await clock.advance(HOUR);
    expect(files()).not.toContain(first);
  });
  expect(await inspectState(createReadStream(`${directory}-by-region/lost.snap`))).toMatchObject({ index });
});
