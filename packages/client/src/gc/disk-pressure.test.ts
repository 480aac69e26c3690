import { expect, jest, test } from '@jest/globals';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { groupOf } from '../alloc/task-starts.js';
import { exampleAlloc } from '../testing/example-alloc.js';
import { DiskPressure, type DiskPressureOptions } from './disk-pressure.js';
import type { DiskUser } from './disk-users.js';

const MIB = 2 ** 20;
const GIB = 2 ** 30;
const FULL = { availableBytes: 0 };
const NO_INODES = { inodesUsedPercent: 99, freeInodes: 10 };

const allocation = (id: string, usedMb: number, sizeMb: number, entries = 9) => ({
  kind: 'allocation' as DiskUser['kind'],
  id,
  bytes: usedMb * MIB,
  entries,
  isPartial: false,
  group: groupOf(exampleAlloc({ group: { ephemeralDisk: { sizeMb, sticky: false, migrate: false } } })),
  isTerminal: false,
  isEnding: false,
  fail(): void {
    this.isEnding = true;
  },
});

async function start(usage: object = {}, options: Partial<DiskPressureOptions> = {}) {
  const disk = { sizeBytes: 100 * GIB, availableBytes: 50 * GIB, inodesUsedPercent: 1, freeInodes: 1e6, ...usage };
  const users = [
    allocation('a', 900, 1_000),
    allocation('b', 500, 10),
    allocation('c', 600, 300),
    allocation('d', 1, 10, 70),
  ];
  const deps = {
    usage: jest.fn(async () => disk),
    collectOldest: jest.fn(async () => false),
    measureUsers: jest.fn(async () => users.map((user) => ({ ...user }))),
    runners: () => users,
    fingerprintStorage: jest.fn(async () => undefined),
    onChange: jest.fn(),
    clock: new SimClock(),
    logger: new RecordingLogger(),
  };
  const pressure = new DiskPressure(options, deps);
  await pressure.start();
  const abort = new AbortController();
  return { ...deps, disk, users, pressure, abort, running: pressure.run(abort) };
}

test.each([
  [{ sizeBytes: 4_000 * GIB, availableBytes: 2 * GIB }, undefined],
  [{ sizeBytes: GIB, availableBytes: 60 * MIB }, undefined],
  [{ sizeBytes: 0, availableBytes: 0 }, undefined],
  [{ availableBytes: GIB - 1 }, 'space'],
  [{ inodesUsedPercent: 99 }, undefined],
  [{ inodesUsedPercent: 0, freeInodes: 0 }, undefined],
  [NO_INODES, 'inodes'],
])('at a start with %j, the shortage is %s', async (usage, shortage) => {
  expect((await start(usage)).pressure.shortage).toBe(shortage);
});

test('collects garbage until the free space is well above the threshold', async () => {
  const { clock, collectOldest, disk, measureUsers, pressure } = await start({ availableBytes: 1_100 * MIB });
  collectOldest.mockImplementation(async () => (disk.availableBytes += 100 * MIB) > 0);
  await clock.advance(5_000);
  expect(collectOldest).not.toHaveBeenCalled();
  disk.availableBytes = 1_000 * MIB;
  await clock.advance(5_000);
  expect([disk.availableBytes, pressure.shortage]).toEqual([1_600 * MIB, undefined]);
  expect(measureUsers).not.toHaveBeenCalled();
});

test.each([
  [FULL, 'space; largest allocations: a (900 MiB, 9 files), c (600 MiB, 9 files), b (500 MiB, 9 files)'],
  [NO_INODES, 'inodes; largest allocations: d (1 MiB, 70 files), a (900 MiB, 9 files), b (500 MiB, 9 files)'],
])('with %j, measures once a minute and reports the largest users once', async (usage, text) => {
  const { clock, measureUsers, onChange, pressure, users } = await start(usage);
  await clock.advance(60_000);
  for (const user of users) user.bytes += MIB;
  await clock.advance(60_000);
  expect(pressure.description).toBe(`Disk pressure: low on ${text}`);
  expect(measureUsers).toHaveBeenCalledTimes(2);
  expect(onChange).toHaveBeenCalledTimes(1);
});

test('names a host volume that fills the disk, and no allocation of less than 1 MiB', async () => {
  const { clock, pressure, users } = await start(FULL);
  const volume = { ...allocation('uploads; A copy', 560, 0), kind: 'host volume' } as const;
  users.splice(0, users.length, allocation('a', 0.5, 300), allocation('b', 2, 300), volume);
  await clock.advance(5_000);
  expect(pressure.description).toBe(
    'Disk pressure: low on space; largest host volumes: uploads??A?copy (560 MiB, 9 files); largest allocations: b (2 MiB, 9 files)',
  );
});

test.each([
  [FULL, {}, []],
  [{}, { failOversized: true }, []],
  [NO_INODES, { failOversized: true }, []],
  [FULL, { failOversized: true }, ['b']],
])('with %j and %j, fails %j', async (usage, options, failed) => {
  const { clock, users } = await start(usage, options);
  await clock.advance(180_000);
  expect(users.filter(({ isEnding }) => isEnding).map(({ id }) => id)).toEqual(failed);
});

test.each([
  [FULL, 2],
  [{ availableBytes: 2 * GIB }, 0],
])('after a start with %j, freed space is offered %i times', async (usage, count) => {
  const { clock, disk, fingerprintStorage } = await start(usage);
  for (const gib of [0, 2, 2.1, 50, 10]) {
    disk.availableBytes = gib * GIB;
    await clock.advance(5_000);
  }
  expect(fingerprintStorage).toHaveBeenCalledTimes(count);
});

test('logs a failing file system once, and stops although it hangs', async () => {
  const { abort, clock, logger, running, usage } = await start();
  usage.mockRejectedValue(new Error('EIO'));
  await clock.advance(20_000);
  usage.mockClear().mockReturnValue(new Promise(() => undefined));
  await clock.advance(20_000);
  abort.abort();
  await running;
  expect([logger.lines.length, usage.mock.calls.length, clock.pending]).toEqual([1, 1, 0]);
});

test('a failed check is a fault until one succeeds', async () => {
  const { clock, logger, usage } = await start();
  usage.mockRejectedValueOnce(new Error('I/O error'));
  await clock.advance(5_000);
  expect(logger.faults.messages).toEqual(['disk pressure cannot be checked']);
  await clock.advance(5_000);
  expect(logger.faults.messages).toEqual([]);
});
