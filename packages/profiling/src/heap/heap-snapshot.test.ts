import { expect, jest, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import type { HeapReading } from './heap-sampler.js';
import { HeapSnapshots, type HeapSnapshotOptions } from './heap-snapshot.js';

function setUp(freeBytes = Number.POSITIVE_INFINITY) {
  const directory = createTempDirectory();
  const seen: { mode?: number; names?: string[] } = {};
  const write = jest.fn((path: string) => {
    writeFileSync(path, '{}');
    Object.assign(seen, { mode: statSync(path).mode & 0o777, names: readdirSync(directory) });
  });
  const sampler = { read: async () => ({ profile: { samples: [] } }) as unknown as HeapReading };
  const snapshots = new HeapSnapshots({ sampler, write, freeMemory: async () => freeBytes });
  const take = (options: HeapSnapshotOptions = {}) =>
    snapshots.take({ directory, ...options }, options.signal ?? new AbortController().signal);
  return { directory, seen, write, take };
}

test('the file is private, and has no name that could outlast the process', async () => {
  const { directory, seen, take } = setUp();
  const stream = await take();
  expect([seen.mode, readdirSync(directory)]).toEqual([0o600, []]);
  expect(seen.names).toHaveLength(process.platform === 'linux' ? 0 : 1);
  expect(await text(stream)).toBe('{}');
});

test('a process without enough memory refuses before it prepares', async () => {
  const beforePause = jest.fn<() => void>();
  await expect(setUp(1_048_576).take({ beforePause })).rejects.toMatchObject({
    code: 'HEAP_SNAPSHOT_REFUSED',
    message: expect.stringMatching(/it may take .*iB of memory, and 1(\.0)? MiB are free/),
  });
  expect(beforePause).not.toHaveBeenCalled();
});

test('the next snapshot must wait until the last one has been read or aborted', async () => {
  const { take } = setUp();
  const taking = take();
  await expect(take()).rejects.toMatchObject({ code: 'HEAP_SNAPSHOT_RUNNING' });
  const first = await taking;
  await expect(take()).rejects.toMatchObject({ code: 'HEAP_SNAPSHOT_RUNNING' });
  await finished(first.resume());
  const leave = new AbortController();
  const second = await take({ signal: leave.signal });
  leave.abort();
  await expect(finished(second)).rejects.toThrow('aborted');
  expect(await text(await take())).toBe('{}');
});

test('a failure or an abort before the pause prevents it, and leaves nothing behind', async () => {
  const { directory, write, take } = setUp();
  await expect(take({ beforePause: () => Promise.reject(new Error('not now')) })).rejects.toThrow('not now');
  const leave = new AbortController();
  await expect(take({ signal: leave.signal, beforePause: () => leave.abort(new Error('left')) })).rejects.toThrow(
    'left',
  );
  await expect(take({ directory: `${directory}/missing` })).rejects.toThrow('ENOENT');
  expect([write.mock.calls, readdirSync(directory)]).toEqual([[], []]);
  expect(await text(await take())).toBe('{}');
});
