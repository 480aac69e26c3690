import { expect, jest, test } from '@jest/globals';
import type { Reply } from '@steppe/http';
import type { HeapSnapshotOptions } from '@steppe/profiling';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { harmfulPause, type PauseGuard } from '../../lifecycle/pause-guard.js';
import { ApiRelay } from '../../relay/api-relay.js';
import { encodeRelayHead, PAUSE_HEADER } from '../../relay/relay-method.js';
import { snapshotReply } from './snapshot-reply.js';

function request(guards: readonly PauseGuard[] = []) {
  const [clock, logger, leave, pause] = [new SimClock(), new RecordingLogger(), new AbortController(), jest.fn()];
  const heapSnapshot = async ({ beforePause }: HeapSnapshotOptions = {}): Promise<Readable> => {
    await beforePause?.({ pauseMs: 7_000, memoryBytes: 1, fileBytes: 1 });
    pause();
    return Readable.from([Buffer.from('{}')]);
  };
  const deps = { directory: '', profiler: { heapSnapshot }, guards, clock, logger };
  const reply = snapshotReply(deps, leave.signal) as Promise<Extract<Reply, { kind: 'chunks' }>>;
  return { clock, logger, leave, pause, reply };
}

test('the head of the reply announces the pause before it begins', async () => {
  const { clock, pause, reply } = request();
  const { headers, body } = await reply;
  const content = text(body);
  await clock.advance(0);
  expect(headers).toMatchObject({ [PAUSE_HEADER]: '7000', 'Cache-Control': 'no-store' });
  expect(pause).not.toHaveBeenCalled();
  await clock.advance(1_000);
  expect(await content).toBe('{}');
});

test('a guard that refuses prevents the pause, and later guards announce nothing', async () => {
  const later = { prepare: jest.fn<PauseGuard['prepare']>() };
  const { pause, reply } = request([{ prepare: (ms) => Promise.reject(harmfulPause(ms, 'would be missed')) }, later]);
  await expect(reply).rejects.toThrow('the agent may stand still for 7s, and would be missed');
  expect([pause.mock.calls, later.prepare.mock.calls]).toEqual([[], []]);
});

test.each([
  ['is never sent', false, ['failed to take a heap snapshot']],
  ['has lost its caller', true, []],
])('the agent does not pause for a reply that %s', async (_, leaves, errors) => {
  const { clock, logger, leave, pause, reply } = request();
  await reply;
  if (leaves) leave.abort();
  await clock.advance(60_000);
  expect([pause.mock.calls, logger.messages('error')]).toEqual([[], errors]);
});

test.each([
  [{ [PAUSE_HEADER]: '7000' }, 600_000],
  [{}, 0],
])('after the head %j, a forwarding agent keeps a silent connection for %i ms', async (headers, ms) => {
  let silenceMs = (): number => Number.NaN;
  async function* stream(...[, , , options]: [unknown, unknown, unknown, { expectedSilenceMs: () => number }]) {
    silenceMs = options.expectedSilenceMs;
    yield encodeRelayHead({ status: 200, headers });
  }
  const relay = new ApiRelay({ rpc: { stream } as never, nodes: undefined, knownServers: () => ['server'] });
  const { signal } = new AbortController();
  const call = { id: 'id', method: 'GET', url: '/v1/agent/pprof/heapsnapshot', hops: 0, header: () => '', signal };
  await relay.forward(call as never, { kind: 'known-server' });
  expect(silenceMs()).toBe(ms);
});
