import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { connect, type AddressInfo } from 'node:net';
import { SimClock } from '../simulation/sim-clock.js';
import { GrpcConnection } from './grpc-connection.js';

let clock: SimClock;
let server: Http2Server;
let streams: ServerHttp2Stream[];
let connection: GrpcConnection;

beforeEach(async () => {
  clock = new SimClock();
  streams = [];
  server = createServer().on('stream', (stream: ServerHttp2Stream) => {
    streams.push(stream);
    stream.on('error', () => undefined).respond();
    stream.on('data', (bytes: Buffer) => bytes.includes('ignore') || stream.write(bytes));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  await once(socket, 'connect');
  connection = new GrpcConnection(socket, { origin: 'http://localhost', lastStreamId: 1_000 }, clock);
});
afterEach(async () => {
  connection.close();
  await once(server.close(), 'close');
});

const echo = (text: string): Promise<string> =>
  connection.askOnStream({ path: '/Echo', headers: {}, idleTimeoutMs: 500 }, Buffer.from(text)).then(String);

test('questions share a stream, unless they overlap or are far apart', async () => {
  for (const text of ['a', 'b', 'c']) {
    expect(await echo(text)).toBe(text);
    await clock.advance(2_500);
  }
  expect(streams).toHaveLength(1);
  expect([await Promise.all([echo('d'), echo('e')]), streams.length]).toEqual([['d', 'e'], 2]);
  await clock.advance(3_000);
  expect([clock.pending, await echo('f'), streams.length]).toEqual([0, 'f', 3]);
});

test('a question on a used stream has its own timeout, which closes a silent connection', async () => {
  await echo('a');
  await echo('b');
  await Promise.all([expect(echo('ignore')).rejects.toThrow('no progress for 500 ms'), clock.advance(500)]);
  expect(connection.isOpen).toBe(false);
});
