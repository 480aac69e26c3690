import { expect, jest, test } from '@jest/globals';
import { MockServer } from '@steppe/testing';
import { Readable } from 'node:stream';
import { profilingError } from '../errors.js';
import { assembleProfiler } from '../profiler/assemble-profiler.js';
import { createSupply } from '../profiler/profiler-parts.js';
import type { ProfileHandlerOptions, Profiler } from '../profiler/profiler.js';

const taken = async (): Promise<Readable> => Readable.from(['{}']);

async function fetchSnapshot(options: ProfileHandlerOptions, take = taken): Promise<[number, string, number]> {
  const heapSnapshot = jest.fn(take);
  const profiler: Profiler = assembleProfiler(createSupply({}), [], () => ({ ...profiler, heapSnapshot }));
  const { url } = await MockServer.start(profiler.handler(options));
  const response = await fetch(`${url}/debug/pprof/heapsnapshot`);
  return [response.status, await response.text(), heapSnapshot.mock.calls.length];
}

test.each<[string, ProfileHandlerOptions]>([
  ['by default', {}],
  ['with only authorize', { authorize: () => true }],
  ['if authorizeSnapshot returns anything but true', { authorizeSnapshot: () => 'yes' as never }],
  ['if authorize refuses', { authorize: () => false, authorizeSnapshot: () => true }],
])('a handler takes no heap snapshot %s', async (_, options) => {
  expect(await fetchSnapshot(options)).toEqual([403, expect.stringContaining('permission denied'), 0]);
});

test('with authorizeSnapshot, a handler serves the snapshot, or the reason of a refusal', async () => {
  const options = { authorizeSnapshot: async () => true };
  expect(await fetchSnapshot(options)).toEqual([200, '{}', 1]);
  const refuse = () => Promise.reject(profilingError({ code: 'HEAP_SNAPSHOT_REFUSED' }, 'no memory'));
  expect(await fetchSnapshot(options, refuse)).toEqual([409, 'no memory\n', 1]);
});
