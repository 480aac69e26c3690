import { afterEach, describe, expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { eventually, MockServer, RecordingLogger, SimClock } from '@steppe/testing';
import type { ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { MountedApi } from '../hosting/mounted-api.js';
import type { RequestHandler } from '../hosting/request-handler.js';
import { HttpListener } from './http-listener.js';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

const get = (path: string, headers = ''): string => `GET ${path} HTTP/1.1\r\nHost: x\r\n${headers}\r\n`;
const chunked = (path: string, chunk: string, count: number): string =>
  `${get(path, 'Transfer-Encoding: chunked\r\n')}${`${chunk.length.toString(16)}\r\n${chunk}\r\n`.repeat(count)}0\r\n\r\n`;
const LARGE = Buffer.alloc(128 * 1_024 * 1_024);

/** Connects to a server that answers with the path, except that it leaves `/wait` to the test. */
async function setUp(host: string, maxConnections = 3) {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const handled: ServerResponse[] = [];
  const handler: RequestHandler = ({ url }, response) => {
    handled.push(response);
    if (url !== '/wait') response.end(url === '/large' ? LARGE : url);
  };
  const deps = { handler, onStop: () => undefined, clock, logger };
  let port: number;
  if (host === 'listener') {
    const options = {
      hosts: ['127.0.0.1'],
      port: 0,
      tls: undefined,
      maxConnectionsPerClient: 0,
      maxConnections,
      handshakeTimeoutMs: 0,
    };
    const listener = new HttpListener(options, {
      ...deps,
      metrics: noMetrics,
      onParseError: (_, each) => each.destroy(),
    });
    await listener.start();
    cleanups.push(() => listener.stop());
    port = listener.addresses[0]?.port ?? 0;
  } else {
    const api = new MountedApi({ ...deps, hasRoute: () => true });
    api.start();
    const server = await MockServer.start(api.handler);
    server.raw.keepAliveTimeout = 0;
    port = server.port;
  }
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  cleanups.push(() => socket.destroy());
  let text = '';
  const expectText = (part: string) => eventually(() => expect((text += String(socket.read() ?? ''))).toContain(part));
  const expectTimeout = (reason: string) =>
    eventually(async () => {
      await clock.advance(70_000);
      expect(JSON.stringify(logger.lines)).toContain(reason);
    });
  return { port, clock, logger, handled, socket, expectText, expectTimeout };
}

describe.each(['listener', 'mounted API'])('a connection to a %s', (host) => {
  test('runs pipelined requests one at a time', async () => {
    const { socket, handled, expectText } = await setUp(host);
    socket.write(get('/wait') + get('/next').repeat(14) + get('/last'));
    await eventually(() => expect(handled).toHaveLength(1));
    handled[0]?.end();
    await expectText('/last');
    expect(handled).toHaveLength(16);
  });

  test('is closed with too many open requests', async () => {
    const { socket, handled, expectText } = await setUp(host);
    socket.write(get('/wait').repeat(17));
    await expectText('the limit is 16 open requests');
    await eventually(() => expect(handled.map(({ destroyed }) => destroyed)).toEqual([true]));
  });

  test.each([
    ['a running request', chunked('/wait', 'x', 3_000)],
    ['an answered request', chunked('/early', 'x', 30_000)],
    ['pipelined requests', get('/wait') + chunked('/next', 'x', 1_000).repeat(3)],
  ])('is closed if the body of %s has too many tiny chunks', async (_, text) => {
    const { socket, logger } = await setUp(host);
    socket.write(text);
    await eventually(() => expect(JSON.stringify(logger.lines)).toContain('request body too fragmented'));
  });

  test('takes any number of ordinary chunks, and some tiny ones with each request', async () => {
    const { socket, expectText } = await setUp(host);
    for (const [path, size, count] of [
      ['/long', 100, 10_000],
      ['/tiny', 1, 1_500],
      ['/again', 1, 1_500],
    ] as const) {
      socket.write(chunked(path, 'x'.repeat(size), count) + get(`${path}/done`));
      await expectText(`${path}/done`);
    }
  });

  test('is closed if the body of an answered request never ends', async () => {
    const { socket, handled, expectTimeout } = await setUp(host);
    socket.write(get('/early', 'Content-Length: 10\r\n'));
    await expectTimeout('the request body was not complete');
    expect(handled[0]?.req.socket.destroyed).toBe(true);
  });

  test('stays open while a response is read slowly, and is closed when it is not read', async () => {
    const { socket, clock, handled, expectTimeout } = await setUp(host);
    let wanted = 0;
    socket.on('data', () => void (socket.bytesRead < wanted || socket.pause())).write(get('/large'));
    for (const share of [0.01, 0.2, 0.4]) {
      wanted = share * LARGE.length;
      socket.resume();
      await eventually(() => expect(socket.bytesRead).toBeGreaterThanOrEqual(share * LARGE.length));
      await clock.advance(30_000);
    }
    expect(handled[0]?.req.socket.destroyed).toBe(false);
    await expectTimeout('read nothing of a response');
    expect(handled[0]?.req.socket.destroyed).toBe(true);
  });

  test('stays open during a blocking query, and while it is idle', async () => {
    const { socket, clock, handled, expectText } = await setUp(host);
    socket.write(get('/wait'));
    await eventually(() => expect(handled).toHaveLength(1));
    await clock.advance(600_000);
    handled[0]?.end('woken');
    await expectText('woken');
    await clock.advance(600_000);
    socket.write(get('/again'));
    await expectText('/again');
    expect(handled).toHaveLength(2);
  });
});

test('unfinished headers time out', async () => {
  const { socket, handled, expectText, expectTimeout } = await setUp('listener');
  socket.write('GET / HTTP/1.1\r\nHo');
  await expectTimeout('headers were not complete');
  await expectText('408 Request Timeout');
  expect(handled).toEqual([]);
});

test('at the total of connections, the address with the most loses one', async () => {
  const { port, socket, expectText } = await setUp('listener');
  const flood = Array.from({ length: 5 }, () =>
    connect({ port, host: '127.0.0.1', localAddress: '127.0.0.2' })
      .on('error', () => undefined)
      .resume(),
  );
  await eventually(() => expect(flood.filter(({ destroyed }) => destroyed)).toHaveLength(3));
  socket.write(get('/kept'));
  await expectText('/kept');
});

test.each([
  ['tiny chunks', chunked('/wait', 'x', 2_000)],
  ['long URLs', get('/wait') + get(`/${'x'.repeat(100_000)}`)],
])('%s on many connections evict only connections of their address', async (_, text) => {
  const { port, socket, handled, logger, expectText } = await setUp('listener', 1_000);
  socket.write(chunked('/wait', 'x', 2_000));
  await eventually(() => expect(handled).toHaveLength(1));
  for (let n = 0; n < 100; n += 1) {
    const flood = connect({ port, host: '127.0.0.1', localAddress: '127.0.0.2' }).on('error', () => undefined);
    cleanups.push(() => flood.destroy());
    flood.write(text);
  }
  await eventually(() => expect(handled).toHaveLength(101));
  await eventually(() => expect(JSON.stringify(logger.lines)).toContain('too much buffered input'));
  for (const response of handled) response.end('kept');
  await expectText('kept');
});

test('answered requests return their share of the buffered input', async () => {
  const { socket, handled, logger } = await setUp('listener');
  socket.resume();
  for (let n = 0; n < 100; n += 1) {
    socket.write(get(`/${'x'.repeat(100_000)}`));
    await eventually(() => expect(handled[n]?.closed).toBe(true));
  }
  expect(logger.lines).toEqual([]);
});

test('too many headers are refused', async () => {
  const { socket, handled, expectText } = await setUp('listener');
  socket.write(get('/', 'a: b\r\n'.repeat(255)) + get('/', 'a: b\r\n'.repeat(1_000)));
  await expectText('too many request headers: the limit is 256');
  expect(handled).toHaveLength(1);
});
