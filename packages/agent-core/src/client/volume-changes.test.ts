import { expect, test } from '@jest/globals';
import type { VolumesQuery } from '@steppe/domain';
import { volumeStampOf } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { EventEmitter, once } from 'node:events';
import { RpcAllocLink } from './rpc-alloc-link.js';
import { RpcVolumeLink } from './rpc-volume-link.js';
import { VolumeChanges } from './volume-changes.js';

const NODE = { id: 'n', secret: new Secret('s') };

/** A node that knows of no volumes at index 5, and has waited for a second. */
async function setUp({ pollsAllocations = true, minIndex = 5 } = {}) {
  const [clock, server, options] = [new SimClock(), new EventEmitter(), new AbortController()];
  const waits: number[] = [];
  const answers: unknown[] = [];
  const rpc = {
    call: async (_server: string, _method: unknown, query: VolumesQuery) => {
      if (query.minIndex > 0) waits.push(query.maxWaitMs);
      return { index: 5, volumes: [] };
    },
    async *stream() {
      yield { index: 7, allocs: {}, ...(await once(server, 'reply'))[0] };
    },
  } as unknown as RpcClient;
  const changes = new VolumeChanges(clock);
  const record = (answer: unknown) => answers.push(answer);
  const allocations = new RpcAllocLink(rpc, new RecordingLogger(), changes);
  if (pollsAllocations)
    void allocations.clientAllocs('s', NODE, { minIndex: 7, maxWaitMs: 9_000 }, options).then(record, record);
  const link = new RpcVolumeLink(rpc, changes);
  await link.volumes('s', NODE, { minIndex: 0, maxWaitMs: 9_000 }, options);
  void link.volumes('s', NODE, { minIndex, maxWaitMs: 9_000 }, options);
  server.emit('reply', { volumeStamp: volumeStampOf([]) });
  await clock.advance(1_000);
  return { clock, server, waits, answers };
}

test('no call waits for volumes while the poll for allocations confirms them', async () => {
  const { clock, waits } = await setUp();
  await clock.advance(8_000);
  expect(waits).toEqual([0]);
});

test.each([
  ['they have changed', 'reply', { volumeStamp: '1@8' }, 0],
  ['the server has an earlier release', 'reply', {}, 1],
  ['the poll for allocations fails', 'error', new Error('lost'), 1],
])('a node asks for its volumes at once if %s', async (_, event, value, answered) => {
  const { clock, server, waits, answers } = await setUp();
  server.emit(event, value);
  await clock.advance(0);
  expect([waits, answers.length]).toEqual([[8_000], answered]);
});

test.each([
  ['an extension has replaced the link for allocations', { pollsAllocations: false }],
  ['it has failed to act on the last answer', { minIndex: 3 }],
])('a node leaves the waiting to the server if %s', async (_, options) => {
  expect((await setUp(options)).waits).toEqual([9_000]);
});
