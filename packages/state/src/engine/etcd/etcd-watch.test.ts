import { expect, jest, test } from '@jest/globals';
import type { GrpcConnection } from '@steppe/runtime/grpc/internal';
import { SimClock } from '@steppe/testing';
import { WATCH } from './etcd-calls.js';
import { EtcdWatch } from './etcd-watch.js';

test.each([
  ['stays on an idle member', 100, 0, 0],
  ['stays on a member that is catching up', 10, 1, 0],
  ['leaves a member that answers, but applies nothing', 10, 0, 1],
])('a watch %s', async (_, first, step, ends) => {
  const clock = new SimClock();
  let revision = first;
  const call = (_request: unknown, { onMessage }: { readonly onMessage: (bytes: Buffer) => void }) => ({
    send: () => onMessage(WATCH.reply.encode({ header: { clusterId: 1n, revision: (revision += step) } })),
    cancel: () => undefined,
  });
  const connect = async () => ({ connection: { call } as unknown as GrpcConnection, headers: {} });
  const handlers = { onResponse: () => undefined, onEnd: jest.fn() };
  const watch = new EtcdWatch({}, { clock, connect, handlers, reached: () => 100 });
  await clock.advance(3_000);
  expect(handlers.onEnd).toHaveBeenCalledTimes(ends);
  watch.stop();
});

test('a watch asks for progress only while there is another member to move to', async () => {
  const clock = new SimClock();
  let isAlone = true;
  const call = { send: jest.fn(), setIdleTimeout: jest.fn(), cancel: () => undefined };
  const connect = async () => ({ connection: { call: () => call } as unknown as GrpcConnection, headers: {} });
  const handlers = { onResponse: () => undefined, onEnd: () => undefined };
  const watch = new EtcdWatch({}, { clock, connect, handlers, isAlone: () => isAlone });
  await clock.advance(60_000);
  expect(call.send).toHaveBeenCalledTimes(1);
  isAlone = false;
  await clock.advance(60_000);
  expect([call.send.mock.calls.length, call.setIdleTimeout.mock.calls.length]).toEqual([61, 60]);
  watch.stop();
});
