import { beforeEach, expect, jest, test } from '@jest/globals';
import { Deferred, MetricsRegistry } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, SimClock } from '@steppe/testing';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { allocId, exampleAlloc, exampleTask } from '../testing/example-alloc.js';
import type { AllocRecord } from './alloc-record.js';
import { FileAllocStore } from './file-alloc-store.js';
import { RecordWriter } from './record-writer.js';

let directory = '';
beforeEach(() => {
  directory = createTempDirectory();
});

const record = (n: number): AllocRecord => {
  const { allocation, job } = exampleAlloc({ id: allocId(n) });
  return { allocation, job, tasks: {}, acknowledged: 'x' };
};
const create = async () => {
  const logger = new RecordingLogger();
  const flush = jest.fn<(directory: string) => Promise<void>>().mockResolvedValue();
  const store = new FileAllocStore(join(directory, 'allocs'), { logger, flush });
  await store.load();
  return { logger, store, flush };
};
const file = (n: number): string => join(directory, 'allocs', `${allocId(n)}.json`);

test('preserves integers of any size in job settings', async () => {
  const { store } = await create();
  const tasks = [exampleTask('main', { config: { args: [2n ** 64n] } })];
  await store.save({ ...record(1), job: exampleAlloc({ tasks }).job });
  expect(readFileSync(file(1), 'utf8')).toContain('18446744073709551616');
});

test('loads saved records, and lets only the owner read the files', async () => {
  const { store } = await create();
  await store.save(record(1));
  await store.save({ ...record(1), acknowledged: 'y' });
  await store.save(record(2));
  await store.remove(allocId(2));
  await store.remove(allocId(3));
  const plain = JSON.parse(JSON.stringify({ ...record(1), acknowledged: 'y' })) as AllocRecord;
  expect(await (await create()).store.load()).toEqual([plain]);
  expect(statSync(file(1)).mode & 0o777).toBe(0o600);
  expect(readdirSync(join(directory, 'allocs'))).toHaveLength(1);
});

test('adds the fields that the job of an earlier release lacks', async () => {
  const { store } = await create();
  await store.save(record(1));
  const older = readFileSync(file(1), 'utf8').replaceAll(/"(artifacts|templates|services)":\[\],/g, '');
  expect(older).not.toContain('artifacts');
  writeFileSync(file(1), older);
  expect(await store.load()).toEqual([record(1)]);
});

test('skips and logs truncated files, unknown formats and records of other allocations', async () => {
  const { store } = await create();
  for (const n of [1, 2, 3, 4]) await store.save(record(n));
  truncateSync(file(1), 100);
  writeFileSync(file(2), '{"format":99}');
  writeFileSync(file(3), readFileSync(file(4)));
  const { logger, store: again } = await create();
  const loaded = await again.load();
  expect(loaded.map(({ allocation }) => allocation.id)).toEqual([allocId(4)]);
  const named = logger.lines.filter(({ level }) => level === 'error').map(({ fields }) => fields['file']);
  expect(new Set(named)).toEqual(new Set([1, 2, 3].map(file)));
});

test.each([
  ['empty', () => '', 'it is empty'],
  ['truncated', (text: string) => text.slice(0, 200), 'it is not JSON'],
  ['of another type', () => '[1]', 'it is not an allocation record'],
  ['null', () => 'null', 'it is not an allocation record'],
  ['of a newer format', (text: string) => text.replace('"format":1', '"format":2'), 'its format is 2'],
  ['without tasks', (text: string) => text.replace('"tasks":{}', '"other":{}'), 'record.tasks must be present'],
  ['with a task without state', (text: string) => text.replace('"tasks":{}', '"tasks":{"a":{}}'), 'lacks its state'],
  ['with a field of another type', (text: string) => text.replace('"artifacts":[]', '"artifacts":7'), 'must be a list'],
])('reports a record that is %s, and keeps it when it is replaced', async (_, damage, reason) => {
  const metrics = new MetricsRegistry({ prefix: 'nomad' }, { clock: new SimClock() });
  const store = new FileAllocStore(join(directory, 'allocs'), { logger: new RecordingLogger(), metrics });
  await store.load();
  for (const n of [1, 2]) await store.save(record(n));
  const corrupted = damage(readFileSync(file(1), 'utf8'));
  writeFileSync(file(1), corrupted);
  await store.load();
  expect(await store.load()).toEqual([record(2)]);
  expect(store.unreadable()).toEqual([{ id: allocId(1), reason: expect.stringContaining(reason) }]);
  expect(metrics.cumulative().gauges).toMatchObject([{ name: 'nomad.client.unreadable_records', value: 1 }]);
  await store.save(record(1));
  await store.remove(allocId(1));
  const copies = join(directory, 'allocs', 'unreadable');
  expect(readdirSync(copies).map((name) => readFileSync(join(copies, name), 'utf8'))).toEqual([corrupted]);
});

test('ignores a partially written draft', async () => {
  const { store } = await create();
  await store.save(record(1));
  writeFileSync(`${file(1)}.new`, '{"format":1,');
  expect(await (await create()).store.load()).toHaveLength(1);
});

test('rejects an id that leads out of the directory', async () => {
  const { store } = await create();
  await expect(store.remove('../../x')).rejects.toThrow('invalid allocation id: "../../x"');
});

test('removes half-written records at the start, and keeps the complete ones', async () => {
  const { store } = await create();
  await store.save(record(1));
  for (const n of [1, 2]) writeFileSync(`${file(n)}.new`, '{"format":');
  expect(await store.load()).toHaveLength(1);
  expect(readdirSync(join(directory, 'allocs'))).toEqual([`${allocId(1)}.json`]);
});

test.each(['save', 'close'] as const)('an unsaved record is a fault until the next %s of its writer', async (step) => {
  const { logger, store } = await create();
  jest.spyOn(store, 'save').mockRejectedValueOnce(new Error('disk full'));
  const writer = new RecordWriter(() => record(1), { store, logger, clock: new SimClock() });
  await writer.save();
  expect(logger.faults.messages).toEqual(['the records of allocations cannot be saved']);
  await writer[step]();
  expect(logger.faults.messages).toEqual([]);
});

test('does not write a record again that has not changed', async () => {
  const { store, flush } = await create();
  await store.save(record(1));
  const { ino } = statSync(file(1));
  await store.save(record(1));
  expect(statSync(file(1)).ino).toBe(ino);
  expect(flush.mock.calls).toEqual([[join(directory, 'allocs')]]);
});

test.each([
  ['removed', () => rmSync(file(1))],
  ['overwritten', () => writeFileSync(file(1), ' '.repeat(statSync(file(1)).size))],
])('writes an unchanged record again if its file has been %s', async (_, damage) => {
  const { store } = await create();
  await store.save(record(1));
  damage();
  await store.save(record(1));
  expect(await store.load()).toEqual([record(1)]);
});

test('writes an unchanged record again after its flush has failed, and after a restart', async () => {
  const { store, flush } = await create();
  await store.save({ ...record(1), acknowledged: 'y' });
  flush.mockRejectedValueOnce(new Error('I/O error'));
  await expect(store.save(record(1))).rejects.toThrow('I/O error');
  await store.save(record(1));
  expect(flush).toHaveBeenCalledTimes(3);
  const next = await create();
  await next.store.save(record(1));
  expect(next.flush).toHaveBeenCalledTimes(1);
});

test('records that are renamed during a flush of the directory wait for one further flush', async () => {
  const { store, flush } = await create();
  const [first, reason] = [new Deferred<void>(), new Error('I/O error')];
  flush.mockReturnValueOnce(first.promise).mockRejectedValueOnce(reason);
  const saved = store.save(record(1));
  await eventually(() => expect(flush).toHaveBeenCalledTimes(1));
  const later = [2, 3, 4, 5];
  const outcomes = Promise.allSettled(later.map((n) => store.save(record(n))));
  await eventually(() => expect(later.filter((n) => existsSync(file(n)))).toEqual(later));
  first.resolve();
  await saved;
  expect(await outcomes).toEqual(later.map(() => ({ status: 'rejected', reason })));
  expect(flush).toHaveBeenCalledTimes(2);
});
