import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { Dialler } from './client/dialler.js';
import { greetDialler } from './handshake/listener-handshake.js';
import { nodeKeyOf } from './handshake/node-proof.js';
import { securityNow, type RpcSecurity } from './handshake/security.js';
import { endpointTable } from './method/endpoint-table.js';
import { rpcEndpoint, rpcStreamEndpoint } from './method/rpc-endpoint.js';
import { defineRpcMethod, defineRpcStream } from './method/rpc-method.js';
import { RPC_METRICS } from './metrics.js';
import { DEFAULT_SESSION_OPTIONS as limits } from './options.js';
import type { ReverseSession } from './server/reverse-sessions.js';
import type { RpcServer } from './server/rpc-server.js';
import { CallMeter } from './session/call-meter.js';
import { CallSession } from './session/call-session.js';
import { ServeSession } from './session/serve-session.js';
import { Standby, StandbyByte } from './session/standby.js';
import { addressOf, CLIENT, NODE_SECRET, SERVER, TestAgents, testTls, until } from './testing/test-agents.js';

const { ping, pong, wake, awake, busyPong } = StandbyByte;
const callers = ['server'] as const;
const Echo = defineRpcMethod<number, number>('Test.Echo', { callers });
const TimeLeft = defineRpcMethod<null, number | undefined>('Test.TimeLeft', { callers });
const Upload = defineRpcStream<null, string>('Test.Upload', { callers, takesBody: true });
const endpoints = [
  rpcEndpoint(Echo, async (n) => n),
  rpcEndpoint(TimeLeft, async (_, { timeoutMs }) => timeoutMs),
  rpcStreamEndpoint(Upload, async function* (_, { body }) {
    for await (const chunk of body) yield Buffer.from(chunk).toString();
  }),
];
const NOT_SENT = { code: 'RPC_UNREACHABLE', detail: { wasSent: false } };
/** An empty SETTINGS frame, with which an HTTP/2 server begins. */
const SETTINGS = [0, 0, 0, 4, 0, 0, 0, 0, 0];

let agents: TestAgents;
let ends: (() => void)[];

beforeEach(() => {
  agents = new TestAgents();
  ends = [];
});
afterEach(async () => {
  for (const end of ends) end();
  await agents.stop();
});

function sessionDeps() {
  const clock = new SystemClock();
  const meter = new CallMeter('dialler', { metrics: agents.metrics, clock });
  return { clock, meter, logger: agents.logger, endpoints: endpointTable(endpoints), onClose: () => undefined };
}

async function waitForSession(server: RpcServer): Promise<ReverseSession> {
  await until(() => server.reverseSessions.get(CLIENT.id) !== undefined);
  return server.reverseSessions.get(CLIENT.id) as ReverseSession;
}

/** Performs the handshake of a node, and leaves the socket to the test. */
async function dial(server: RpcServer, offer: { canStandBy?: boolean }, security: RpcSecurity = {}) {
  const dialler = new Dialler({ dialTimeoutMs: 60_000 }, { self: () => CLIENT, security, ...sessionDeps() });
  const address = addressOf(server);
  const connection = await dialler.dial({ address, direction: 'reverse', nodeSecret: NODE_SECRET, ...offer });
  ends.push(() => connection.socket.destroy());
  return connection;
}

/** Starts a link to a listener that performs the handshake, and leaves the socket to the test. */
async function acceptLink(offer: { canStandBy?: boolean }, clock = new SimClock()) {
  const listener = createServer();
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const accepted = new Promise<Socket>((resolve) => listener.once('connection', resolve));
  const address = addressOf(listener.address() as AddressInfo);
  const link = await agents.link(() => [address], endpoints, { clock });
  await clock.advance(0);
  const socket = (await accepted).on('error', () => undefined);
  listener.close();
  ends.push(() => socket.destroy());
  const nodeKeys = { keyOf: async () => nodeKeyOf(NODE_SECRET) };
  const { peer } = await greetDialler(socket, { self: SERVER, security: securityNow({}), nodeKeys, ...offer });
  return { link, socket, peer };
}

function record(socket: Socket): number[] {
  const bytes: number[] = [];
  socket.on('data', (chunk: Buffer) => bytes.push(...chunk)).resume();
  return bytes;
}

describe.each([
  ['without TLS', {}, {}],
  ['with TLS', { tls: () => testTls('server-global') }, { tls: () => testTls('client') }],
])('a link on standby %s', (_, security: RpcSecurity, nodeSecurity: RpcSecurity) => {
  test('wakes for calls and streams, also between pings of both sides', async () => {
    const pings = { keepAliveIntervalMs: 1, keepAliveTimeoutMs: 600_000 };
    for (let round = 0; round < 10; round += 1) {
      const server = await agents.server([], { security, ...pings });
      const link = await agents.link(() => [addressOf(server)], endpoints, { security: nodeSecurity, ...pings });
      const session = await waitForSession(server);
      const body = (async function* () {
        yield Buffer.from('body');
      })();
      const items = session.stream(Upload, null, { body });
      await expect(Promise.all([1, 2, 3].map((n) => session.call(Echo, n)))).resolves.toEqual([1, 2, 3]);
      await expect(items.next()).resolves.toMatchObject({ value: 'body' });
      await link.stop();
    }
    await until(() => agents.gauge(RPC_METRICS.sessions, { side: 'listener', direction: 'reverse' }) === 0);
  });

  test('exchanges single bytes until WAKE, and passes on the bytes after AWAKE', async () => {
    const clock = new SimClock();
    const server = await agents.server([], { security, clock });
    const { socket } = await dial(server, { canStandBy: true }, nodeSecurity);
    const session = await waitForSession(server);
    const bytes = record(socket);
    await clock.advance(30_000);
    socket.write(Buffer.of(pong, ping));
    await until(() => bytes.length === 2);
    await clock.advance(20_000);
    const lost = expect(session.call(Echo, 1)).rejects.toMatchObject({ detail: { wasSent: true } });
    await until(() => bytes.length === 3);
    socket.write(Buffer.of(ping, awake, ...SETTINGS));
    const settingsAck = Buffer.of(0, 0, 0, 4, 1, 0, 0, 0, 0);
    await until(() => Buffer.from(bytes).includes(settingsAck));
    expect(bytes.slice(0, 6)).toEqual([ping, pong, wake, ...Buffer.from('PRI')]);
    socket.destroy();
    await lost;
  });

  test.each([0, wake, awake])('is closed by the unexpected byte %d', async (byte) => {
    const server = await agents.server([], { security });
    const { socket } = await dial(server, { canStandBy: true }, nodeSecurity);
    socket.resume().write(Buffer.of(byte));
    await until(() => socket.destroyed && server.reverseSessions.list().length === 0);
    expect(agents.count(RPC_METRICS.frameRefused, { reason: 'malformed' })).toBe(1);
  });
});

describe('peers without standby get HTTP/2 at once', () => {
  test('a node', async () => {
    const server = await agents.server([]);
    const { socket, peer } = await dial(server, {});
    const node = new ServeSession(socket, { limits, isOnStandby: false, peer, direction: 'reverse' }, sessionDeps());
    await expect((await waitForSession(server)).call(Echo, 1)).resolves.toBe(1);
    node.close();
  });

  test('a server', async () => {
    const { socket, peer } = await acceptLink({});
    const session = new CallSession(
      socket,
      { limits, isOnStandby: false, peer, direction: 'reverse', target: 'node', defaultTimeoutMs: 60_000 },
      sessionDeps(),
    );
    await expect(session.call(Echo, 1)).resolves.toBe(1);
    session.close();
  });
});

describe('a frozen node', () => {
  async function frozen() {
    const clock = new SimClock();
    const server = await agents.server([], { clock, maxQueuedCalls: 2 });
    const connection = await dial(server, { canStandBy: true });
    return { clock, server, connection, session: await waitForSession(server) };
  }

  test.each([false, true])('is detected by the keep-alive (waking: %s)', async (isWaking) => {
    const { clock, server, session } = await frozen();
    const next = isWaking ? session.stream(Upload, null).next() : undefined;
    const outcome = next?.catch((error: unknown) => error);
    await clock.advance(39_999);
    expect(server.reverseSessions.list().length).toBe(1);
    await clock.advance(1);
    expect(agents.count(RPC_METRICS.keepAliveLost)).toBe(1);
    await expect(outcome ?? session.call(Echo, 1).catch((error: unknown) => error)).resolves.toMatchObject(NOT_SENT);
    await until(() => clock.pending === 0);
  });

  test('holds calls within their limit, deadline and signal, and gets the remaining time', async () => {
    const { clock, connection, session } = await frozen();
    const late = expect(session.call(Echo, 1, { timeoutMs: 1_000 })).rejects.toMatchObject({
      code: 'RPC_DEADLINE_EXCEEDED',
    });
    const abort = new AbortController();
    const chunks = { next: jest.fn<() => Promise<never>>(), return: jest.fn<() => Promise<never>>() };
    const items = session.stream(Upload, null, {
      signal: abort.signal,
      body: { [Symbol.asyncIterator]: () => chunks },
    });
    await expect(session.call(Echo, 1)).rejects.toMatchObject({ code: 'RPC_TOO_MANY_CALLS' });
    abort.abort(new Error('enough'));
    await expect(items.next()).rejects.toThrow('enough');
    expect(chunks.return).toHaveBeenCalledTimes(1);
    const timeLeft = session.call(TimeLeft, null, { timeoutMs: 600_000 });
    await clock.advance(1_000);
    await late;
    const { socket, peer } = connection;
    const node = new ServeSession(socket, { limits, isOnStandby: true, peer, direction: 'reverse' }, sessionDeps());
    await expect(timeLeft).resolves.toBe(599_000);
    expect(agents.count(RPC_METRICS.received)).toBe(1);
    expect(agents.count(RPC_METRICS.callFailed)).toBe(2);
    node.close();
  });

  test.each(['is replaced', 'disconnects', 'loses its server'])('fails waiting calls when it %s', async (event) => {
    const { server, connection, session } = await frozen();
    const lost = expect(session.call(Echo, 1)).rejects.toMatchObject(NOT_SENT);
    if (event === 'is replaced') await dial(server, { canStandBy: true });
    else if (event === 'disconnects') connection.socket.destroy();
    else await server.stop();
    await lost;
  });
});

test('a node detects a frozen server', async () => {
  const clock = new SimClock();
  const { link, socket } = await acceptLink({ canStandBy: true }, clock);
  const bytes = record(socket);
  await until(() => link.server !== undefined);
  await clock.advance(39_999);
  await until(() => bytes.length > 0);
  expect(agents.count(RPC_METRICS.keepAliveLost)).toBe(0);
  await clock.advance(1);
  await until(() => link.server === undefined);
  expect(bytes).toEqual([ping]);
  expect(agents.logger.messages('warn')).toEqual(['rpc session closed: the peer does not respond']);
});

test('a peer that pings without reading fills no buffer, and HTTP/2 waits for unfinished writes', async () => {
  const writes: (() => void)[] = [];
  const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => void writes.push(done) });
  const onAwake = jest.fn();
  const deps = { ...sessionDeps(), clock: new SimClock(), onAwake, onLost: () => undefined };
  const standby = new Standby(socket as Socket, { side: 'callee', limits }, deps);
  for (const chunk of [...Array.from({ length: 100 }, () => Buffer.alloc(1_000, ping)), Buffer.of(wake)]) {
    socket.push(chunk);
    await until(() => socket.readableLength === 0);
  }
  expect(socket.writableLength).toBeLessThan(10);
  while (socket.writableLength > 0) {
    expect(onAwake).not.toHaveBeenCalled();
    writes.shift()?.();
  }
  await until(() => onAwake.mock.calls.length === 1);
  standby.close();
});

/** A standby on a socket that only records what is written. */
function recordedStandby(side: 'caller' | 'callee') {
  const sent: number[] = [];
  const socket = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      sent.push(...chunk);
      done();
    },
  });
  const deps = { ...sessionDeps(), clock: new SimClock(), onAwake: () => undefined, onLost: jest.fn() };
  const standby = new Standby(socket as Socket, { side, limits: { ...limits, keepAliveIntervalMs: 5_000 } }, deps);
  ends.push(standby.close);
  const receive = async (byte: number) => {
    socket.push(Buffer.of(byte));
    await until(() => socket.readableLength === 0);
  };
  return { ...deps, sent, receive };
}

test('a server with many links says that it is busy', async () => {
  const { meter, receive, sent } = recordedStandby('caller');
  for (let links = 0; links < 500; links += 1) meter.sessionOpened('reverse');
  await receive(ping);
  meter.sessionOpened('reverse');
  await receive(ping);
  expect(sent).toEqual([pong, busyPong]);
});

test('a node pings a busy server less often, and still detects when it freezes', async () => {
  const { clock, onLost, receive, sent } = recordedStandby('callee');
  await clock.advance(5_000);
  await receive(busyPong);
  await clock.advance(24_999);
  expect(sent).toEqual([ping]);
  expect(onLost).not.toHaveBeenCalled();
  await clock.advance(1 + limits.keepAliveTimeoutMs);
  expect(sent).toEqual([ping, ping]);
  expect(onLost).toHaveBeenCalledTimes(1);
});
