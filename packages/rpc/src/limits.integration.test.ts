import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { once } from 'node:events';
import { constants, type ClientHttp2Stream } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { rpcEndpoint, rpcStreamEndpoint } from './method/rpc-endpoint.js';
import { defineRpcMethod, defineRpcStream } from './method/rpc-method.js';
import { RPC_METRICS } from './metrics.js';
import { LISTENER_LIMITS } from './server/listener-limits.js';
import type { RpcServer } from './server/rpc-server.js';
import { addressOf, CLIENT, SERVER, TestAgents, until } from './testing/test-agents.js';
import { encodeFrameHeader, FrameKind } from './wire/frame.js';
import { anyRequest } from './testing/any-request.js';

const MIB = 2 ** 20;
const anyone = { callers: ['server', 'client'], schema: anyRequest } as const;
const Text = defineRpcMethod<number, string>('Test.Text', anyone);
const Hang = defineRpcMethod<string, unknown>('Test.Hang', anyone);
const Items = defineRpcStream<number, string>('Test.Items', anyone);
const Upload = defineRpcStream<null, unknown>('Test.Upload', { ...anyone, takesBody: true });
const endpoints = [
  rpcEndpoint(Text, async (length) => 'x'.repeat(length)),
  rpcEndpoint(Hang, (_, { signal }) => once(signal, 'abort')),
  rpcStreamEndpoint(Items, async function* (length) {
    for (;;) yield 'x'.repeat(length);
  }),
  rpcStreamEndpoint(Upload, async function* (_, { signal }) {
    yield await once(signal, 'abort');
  }),
];

let agents: TestAgents;
let clock: SimClock;
beforeEach(() => {
  agents = new TestAgents();
  clock = new SimClock();
});
afterEach(async () => {
  jest.restoreAllMocks();
  await agents.stop();
});

const start = (): Promise<RpcServer> =>
  agents.server(endpoints, { clock, maxSessionsPerAddress: 100, keepAliveIntervalMs: 0 });
const ping = (server: RpcServer): Promise<string> => agents.client({ clock }).call(addressOf(server), Text, 1);
const serving = (count: number): Promise<void> =>
  until(() => agents.gauge(RPC_METRICS.serving, { side: 'listener' }) === count);
const evictions = (): number => agents.count(RPC_METRICS.frameRefused, { reason: 'too-many' });
const closed = (socket: Socket): Promise<unknown> => new Promise((resolve) => socket.resume().once('close', resolve));
const dial = ({ port }: RpcServer): Socket => connect(port, '127.0.0.1').on('error', () => undefined);

/** Sends a request on a session of its own, and reads nothing. */
async function send(
  server: RpcServer,
  { name }: { name: string },
  text: string,
  length = text.length,
): Promise<ClientHttp2Stream> {
  const session = await agents.rawSession(server.port);
  const stream = session.request({ ':method': 'POST', ':path': `/${name}` }).on('error', () => undefined);
  stream.write(Buffer.concat([encodeFrameHeader(FrameKind.message, length), Buffer.from(text)]));
  return stream;
}

test.each(['handshakes', 'connections'] as const)(
  'silent peers at the limit of %s lock nobody out',
  async (subject) => {
    jest.replaceProperty(LISTENER_LIMITS, subject, { total: 1 });
    const server = await start();
    const evicted = closed(dial(server));
    await until(() => agents.count(RPC_METRICS.accepted) === 1);
    expect(await ping(server)).toBe('x');
    await evicted;
    expect(agents.logger.messages('warn')).toEqual([
      `rpc peer 127.0.0.1 refused: 1 ${subject} are open, and its address has the most`,
    ]);
  },
);

test('a request that stays unfinished fails after a minute, and a blocking one does not', async () => {
  const server = await start();
  const blocking = await send(server, Items, '100000');
  await once(blocking, 'response');
  const reply = once(await send(server, Text, '1', 2), 'data');
  await serving(2);
  await clock.advance(60_000);
  expect(String(await reply)).toContain('did not arrive within 60000 ms');
  await serving(1);
});

test('the sessions of an address share a limit on calls, which does not count those of servers', async () => {
  jest.replaceProperty(LISTENER_LIMITS, 'calls', { total: 100, perOwner: 2 });
  const server = await start();
  const calls: Promise<unknown>[] = [];
  for (const self of [SERVER, CLIENT, CLIENT]) {
    calls.push(
      agents
        .client({ self, clock })
        .call(addressOf(server), Hang, '')
        .catch((error: unknown) => error),
    );
    await serving(calls.length);
  }
  expect(await ping(server)).toBe('x');
  expect(await calls[1]).toMatchObject({
    code: 'RPC_TOO_MANY_CALLS',
    message: 'rpc: Test.Hang was ended at the limit of 2 open calls for client agents',
  });
  expect(evictions()).toBe(1);
});

test.each([
  ['unfinished requests', (server: RpcServer) => send(server, Hang, 'x'.repeat(MIB - 1), MIB)],
  ['requests of running handlers', (server: RpcServer) => send(server, Hang, `"${'x'.repeat(MIB)}"`)],
  [
    'bodies that handlers have not read',
    async (server: RpcServer) => {
      const stream = await send(server, Upload, 'null');
      stream.write(Buffer.concat([encodeFrameHeader(FrameKind.bytes, MIB), Buffer.alloc(MIB)]));
      return stream;
    },
  ],
])('%s share a limit on memory', async (_, hold) => {
  jest.replaceProperty(LISTENER_LIMITS, 'bytes', { total: 1.5 * MIB });
  const server = await start();
  const streams = [await hold(server), await hold(server)];
  expect(String(await Promise.race(streams.map((stream) => once(stream, 'data'))))).toContain('buffered bytes');
  expect([await ping(server), evictions()]).toEqual(['x', 1]);
});

test.each([Text, Items])('unread replies of $name are reset at the limit on memory', async (method) => {
  jest.replaceProperty(LISTENER_LIMITS, 'bytes', { total: 5 * MIB });
  const server = await start();
  const larger = await send(server, method, `${3.5 * MIB}`);
  await send(server, method, `${3 * MIB}`);
  await until(() => larger.closed);
  expect([larger.rstCode, await ping(server), evictions()]).toEqual([constants.NGHTTP2_CANCEL, 'x', 1]);
});

test('unread items from a client agent count towards the limit on memory', async () => {
  jest.replaceProperty(LISTENER_LIMITS, 'bytes', { total: 1.5 * MIB });
  const server = await start();
  await agents.link(() => [addressOf(server)], endpoints);
  await until(() => server.reverseSessions.get(CLIENT.id) !== undefined);
  const node = server.reverseSessions.get(CLIENT.id);
  for (let n = 0; n < 2; n += 1) node?.stream(Items, 10_000);
  await until(() => evictions() === 1);
  expect(await node?.call(Text, 1)).toBe('x');
});

test('calls that are answered or refused give back what they held', async () => {
  jest.replaceProperty(LISTENER_LIMITS, 'calls', { total: 10 });
  jest.replaceProperty(LISTENER_LIMITS, 'bytes', { total: MIB });
  const address = addressOf(await start());
  const client = agents.client({ clock });
  for (let n = 0; n < 50; n += 1) {
    await client.call(address, Text, 50_000);
    await client.call(address, defineRpcMethod<null, null>('Test.Unknown', anyone), null).catch(() => undefined);
  }
  expect(evictions()).toBe(0);
});

test('refused peers and calls are all counted, and logged at a limited rate', async () => {
  const server = await start();
  const client = agents.client({ clock });
  for (let n = 0; n < 120; n += 1) {
    const stranger = dial(server);
    stranger.write('this is another protocol');
    await closed(stranger);
    await client
      .call(addressOf(server), defineRpcMethod<null, null>(`Test.Unknown${n}`, anyone), null)
      .catch(() => undefined);
  }
  expect([agents.count(RPC_METRICS.peerRefused), agents.count(RPC_METRICS.received, { method: 'unknown' })]).toEqual([
    120, 120,
  ]);
  expect(agents.logger.messages('warn')).toHaveLength(200);
});
