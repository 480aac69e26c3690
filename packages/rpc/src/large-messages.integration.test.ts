import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { once } from 'node:events';
import { constants, type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2';
import { rpcEndpoint, rpcStreamEndpoint } from './method/rpc-endpoint.js';
import { defineRpcMethod, defineRpcStream } from './method/rpc-method.js';
import type { RpcCaller } from './session/call-session.js';
import { addressOf, CLIENT, SERVER, TestAgents, until } from './testing/test-agents.js';
import { encodeTextFrame, FrameKind } from './wire/frame.js';
import { anyRequest } from './testing/any-request.js';

const MIB = 2 ** 20;
const LARGE = Buffer.alloc(16 * MIB);
const anyone = { callers: ['server', 'client'], schema: anyRequest } as const;
const Echo = defineRpcMethod<string, string>('Test.Echo', anyone);
const Download = defineRpcStream<number>('Test.Download', { ...anyone, items: 'bytes' });
const Upload = defineRpcStream<'read' | 'stall', number>('Test.Upload', { ...anyone, takesBody: true });
const endpoints = [
  rpcEndpoint(Echo, async (text) => text),
  rpcStreamEndpoint(Download, chunkOf),
  rpcStreamEndpoint(Upload, async function* (mode, { body, signal }) {
    yield mode === 'read' ? await lengthOf(body) : 0;
    await once(signal, 'abort');
  }),
];

async function* chunkOf(length: number): AsyncGenerator<Uint8Array> {
  yield LARGE.subarray(0, length);
}

async function lengthOf(chunks: AsyncIterable<Uint8Array>): Promise<number> {
  let length = 0;
  for await (const chunk of chunks) length += chunk.length;
  return length;
}

const times = <T>(length: number, run: () => Promise<T>): Promise<T[]> => Promise.all(Array.from({ length }, run));

/** It stands still, so no deadline depends on the speed of the machine. */
const clock = new SimClock();
let agents: TestAgents;
beforeEach(() => {
  agents = new TestAgents();
});
afterEach(() => agents.stop());

async function connectForward(): Promise<RpcCaller> {
  const address = addressOf(await agents.server(endpoints, { clock }));
  const client = agents.client({ self: SERVER, clock });
  return {
    call: (method, request) => client.call(address, method, request),
    stream: (method, request, options) => client.stream(address, method, request, options),
  };
}

async function connectReverse(): Promise<RpcCaller> {
  const server = await agents.server([], { clock });
  await agents.link(() => [addressOf(server)], endpoints);
  await until(() => server.reverseSessions.get(CLIENT.id) !== undefined);
  return server.reverseSessions.get(CLIENT.id) as RpcCaller;
}

describe.each([
  ['forward', connectForward],
  ['reverse', connectReverse],
])('a %s session', (_, connect) => {
  test.each<[string, (peer: RpcCaller) => AsyncIterator<unknown>]>([
    ['replies', (peer) => peer.stream(Download, LARGE.length)],
    ['bodies', (peer) => peer.stream(Upload, 'stall', { body: chunkOf(LARGE.length) })],
  ])('takes further calls beside large %s that nobody reads', async (_subject, open) => {
    const peer = await connect();
    await times(8, () => open(peer).next());
    const text = 'abc'.repeat(MIB / 2);
    expect([await peer.call(Echo, 'small'), (await peer.call(Echo, text)) === text]).toEqual(['small', true]);
  });

  test('carries large data in both directions at once', async () => {
    const peer = await connect();
    const length = 4 * MIB;
    const [downloads, uploads] = await Promise.all([
      times(10, () => lengthOf(peer.stream(Download, length))),
      times(10, async () => (await peer.stream(Upload, 'read', { body: chunkOf(length) }).next()).value as number),
    ]);
    expect(new Set([...downloads, ...uploads])).toEqual(new Set([length]));
  });
});

describe('a large reply', () => {
  let session: ClientHttp2Session;
  beforeEach(async () => {
    session = await agents.rawSession((await agents.server(endpoints, { clock })).port);
  });

  async function startDownload(): Promise<ClientHttp2Stream> {
    const stream = session.request({ ':method': 'POST', ':path': `/${Download.name}` });
    stream.write(encodeTextFrame(FrameKind.message, `${LARGE.length}`));
    await once(stream, 'response');
    return stream;
  }

  test('is cut off when its caller stops', async () => {
    const stream = await startDownload();
    expect(await lengthOf(stream.end())).toBeLessThan(4 * MIB);
  });

  test('that is reset takes nothing from its session', async () => {
    // With a small window, most of a piece stays unsent.
    session.settings({ initialWindowSize: 100_000 });
    for (let n = 0; n < 100; n += 1) {
      const stream = await startDownload();
      await until(() => stream.state.localWindowSize === 0);
      stream.close(constants.NGHTTP2_CANCEL);
    }
    expect(await lengthOf((await startDownload()).end())).toBeGreaterThan(0);
  });
});
