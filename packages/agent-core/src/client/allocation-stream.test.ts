import { expect, test } from '@jest/globals';
import type { AllocationIndexes, AllocationsQuery } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { RecordingLogger } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { once } from 'node:events';
import { RpcAllocLink } from './rpc-alloc-link.js';

const NODE = { id: 'n', secret: new Secret('s') };
const reply = (index: number, epoch = 'e'): AllocationIndexes => ({
  index,
  allocs: { a: index },
  region: { id: 'r', epoch, index },
});
const CALLED = reply(99);

/** Each script is one stream. A stream that has run out of steps waits until it is aborted. */
function setUp(...scripts: (AllocationIndexes | Error | 'end')[][]) {
  const streams: { server: string; minIndex: number; signal: AbortSignal }[] = [];
  const calls: AllocationsQuery[] = [];
  const rpc = {
    call: async (_server: string, _method: unknown, request: AllocationsQuery) => (calls.push(request), CALLED),
    async *stream(
      server: string,
      _method: unknown,
      { minIndex }: AllocationsQuery,
      { signal }: { signal: AbortSignal },
    ) {
      streams.push({ server, minIndex, signal });
      for (const step of scripts.shift() ?? []) {
        if (step === 'end') return;
        if (step instanceof Error) throw step;
        yield step;
      }
      if (!signal.aborted) await once(signal, 'abort');
      signal.throwIfAborted();
    },
  };
  const link = new RpcAllocLink(rpc as unknown as RpcClient, new RecordingLogger());
  const poll = (minIndex: number, { server = 'one', signal = new AbortController().signal, count = 1 } = {}) =>
    link.clientAllocs(server, NODE, { minIndex, count, maxWaitMs: 1_000, epoch: 'e', withChanged: true }, { signal });
  return { poll, streams, calls };
}

test('the first list is a call, and consecutive polls share a stream until the server ends it', async () => {
  const { poll, streams, calls } = setUp([reply(2), reply(3), 'end'], [reply(4)]);
  expect([await poll(0), await poll(1), await poll(2), await poll(3)]).toEqual([CALLED, reply(2), reply(3), reply(4)]);
  expect(streams.map(({ minIndex }) => minIndex)).toEqual([1, 3]);
  expect(calls).toHaveLength(1);
});

test.each([
  ['another index', reply(5), 1, {}],
  ['another count', reply(5), 5, { count: 2 }],
  ['another server', reply(5), 5, { server: 'two' }],
  ['a stale reply before it', reply(1), 1, {}],
  ['a reply from another epoch before it', reply(5, 'other'), 5, {}],
])('a poll with %s replaces the stream', async (_name, first, minIndex, options) => {
  const { poll, streams } = setUp([first, reply(6)], [reply(7)]);
  await poll(1);
  expect(await poll(minIndex, options)).toEqual(reply(7));
  expect(streams.map(({ signal }) => signal.aborted)).toEqual([true, false]);
});

test('only an abort of the waiting poll ends the stream', async () => {
  const { poll, streams } = setUp([reply(2)], [reply(3)]);
  const [answered, waiting] = [new AbortController(), new AbortController()];
  await poll(1, { signal: answered.signal });
  answered.abort();
  expect(streams[0]?.signal.aborted).toBe(false);
  const aborted = poll(2, { signal: waiting.signal });
  waiting.abort(new Error('stopped'));
  await expect(aborted).rejects.toThrow('stopped');
  expect(await poll(2)).toEqual(reply(3));
});

test('a failed stream fails its poll, and the next one starts anew', async () => {
  const { poll } = setUp([reply(2), new Error('lost')], [reply(3)]);
  await poll(1);
  await expect(poll(2)).rejects.toThrow('lost');
  expect(await poll(2)).toEqual(reply(3));
});

test('a reply that is too large is requested again without the allocations', async () => {
  const { poll, calls } = setUp([reply(2), new SteppeError({ code: 'RPC_MESSAGE_TOO_LARGE' }, 'too large')]);
  await poll(1);
  expect(await poll(2)).toEqual(CALLED);
  expect(calls).toMatchObject([{ minIndex: 2, withChanged: false }]);
});
