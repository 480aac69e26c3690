import { afterEach, expect, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { SeededRandom, SimClock } from '@steppe/runtime/simulation';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { createSocket } from 'node:dgram';
import { EventEmitter, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Forwarder, type Recursor } from '../tasks/forwarder.js';
import { exampleResponder, instance, queryFor, summaryOf } from '../testing/example-zone.js';
import { framed, readMessages } from './framing.js';
import { Listener, type ListenerDeps } from './listener.js';

const host = ownLoopbackHost();
const clock = new SimClock();
const responder = exampleResponder({ web: [instance('10.0.0.5')] });
const QUERY = queryFor('web.service.consul');

const listeners: Listener[] = [];
afterEach(async () => {
  await Promise.all(listeners.splice(0).map((listener) => listener.close()));
});

async function listen(respond: ListenerDeps['respond'] = responder.respond.bind(responder)): Promise<Recursor> {
  const port = 8_600 + listeners.length;
  listeners.push(await Listener.open({ host, port }, { respond, clock, logger: silentLogger }));
  return { host, port };
}

async function connected(address: Recursor): Promise<Socket> {
  const socket = connect(address).on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

const closed = (socket: Socket): Promise<unknown> => new Promise((resolve) => socket.resume().once('close', resolve));

const forwarderTo = (...recursors: readonly Recursor[]): Forwarder =>
  new Forwarder({ recursors: () => structuredClone(recursors), clock, random: new SeededRandom(1) });

test('a TCP client may send several queries, in any pieces, and then close its side', async () => {
  const socket = await connected(await listen());
  const bytes = Buffer.concat([framed(QUERY), framed(queryFor('none.service.consul'))]);
  await new Promise((resolve) => socket.write(bytes.subarray(0, 1), resolve));
  socket.end(bytes.subarray(1));
  const codes = [];
  for await (const reply of readMessages(socket, 512)) codes.push(summaryOf(reply).rcode);
  expect(codes).toEqual(['NOERROR', 'NXDOMAIN']);
});

test('oversized and unfinished queries end their connections, and idle ones lock nobody out', async () => {
  const address = await listen();
  await closed((await connected(address)).end(Buffer.from([0xff, 0xff])));
  const idle: Socket[] = [];
  for (let n = 0; n < 64; n += 1) idle.push(await connected(address));
  const ends = idle.map(closed);
  for (const socket of idle) socket.write(Buffer.from([0]));
  const reply = await forwarderTo(address).forward(QUERY, { address: 'task', protocol: 'tcp' });
  expect(summaryOf(reply).answers).toEqual(['A 10.0.0.5']);
  await ends[0];
  await clock.advance(10_000);
  await Promise.all(ends);
});

test('the pipelined queries of a connection are handled one at a time', async () => {
  let asked = 0;
  const socket = await connected(await listen(() => new Promise(() => void (asked += 1))));
  socket.write(Buffer.concat(Array.from({ length: 100 }, () => framed(QUERY))));
  await eventually(() => expect(asked).toBe(1));
  await Promise.all([closed(socket), clock.advance(10_000)]);
  expect(asked).toBe(1);
});

skipUnless(
  test,
  process.platform === 'linux',
  'needs Linux',
)('one client cannot take all places for waiting datagrams', async () => {
  const queries = new EventEmitter();
  const { port } = await listen((_, { address }) => new Promise(() => void queries.emit('query', address)));
  const [greedy, other] = [createSocket('udp4').bind(0, '127.0.0.1'), createSocket('udp4').bind(0, host)];
  try {
    for (let n = 0; n < 1_024; n += 1) {
      greedy.send(QUERY, port, host);
      await once(queries, 'query');
    }
    greedy.send(QUERY, port, host, () => other.send(QUERY, port, host));
    expect(await once(queries, 'query')).toEqual([host]);
  } finally {
    greedy.close();
    other.close();
  }
});

test('a port that is taken is an error', async () => {
  const deps = { respond: async () => undefined, clock, logger: silentLogger };
  await expect(Listener.open(await listen(), deps)).rejects.toThrow('EADDRINUSE');
});

test.each(['udp', 'tcp'] as const)(
  'the forwarder skips recursors that are closed or refuse, over %s',
  async (protocol) => {
    const refusing = await listen((_, client) => responder.respond(queryFor('example.com'), client));
    const forwarder = forwarderTo({ host, port: 8_699 }, refusing, await listen());
    expect(summaryOf(await forwarder.forward(QUERY, { address: 'task', protocol })).answers).toEqual(['A 10.0.0.5']);
  },
);

test('a silent recursor delays only the first query', async () => {
  let asked = 0;
  const silent = await listen(async () => void (asked += 1));
  const forwarder = forwarderTo(silent, await listen());
  const client = { address: 'task', protocol: 'udp' } as const;
  const first = forwarder.forward(QUERY, client);
  await eventually(() => expect(asked).toBe(1));
  await clock.advance(2_000);
  expect(summaryOf(await first).rcode).toBe('NOERROR');
  const records = await forwarder.resolveAddresses({ name: 'web.service.consul', type: 'A' }, client);
  expect([records, asked]).toMatchObject([[{ data: '10.0.0.5' }], 1]);
});

test('the addresses of an alias are read over TCP if they do not fit a datagram', async () => {
  const large = exampleResponder({ web: Array.from({ length: 100 }, (_, n) => instance(`10.0.0.${n}`)) });
  const forwarder = forwarderTo(await listen(large.respond.bind(large)));
  expect(
    await forwarder.resolveAddresses({ name: 'web.service.consul', type: 'A' }, { address: 'task', protocol: 'udp' }),
  ).toHaveLength(100);
});

test('one task cannot take all sockets of the forwarder', async () => {
  const forwarder = forwarderTo(
    await listen(async (message, client) => (message.equals(QUERY) ? responder.respond(message, client) : undefined)),
  );
  const greedy = { address: 'greedy', protocol: 'udp' } as const;
  const unanswered = Array.from({ length: 128 }, () => forwarder.forward(queryFor('slow.example'), greedy));
  expect(await forwarder.forward(QUERY, greedy)).toBeUndefined();
  expect(await forwarder.forward(QUERY, { address: 'other', protocol: 'tcp' })).toBeDefined();
  forwarder.stop();
  await Promise.all(unanswered);
});
