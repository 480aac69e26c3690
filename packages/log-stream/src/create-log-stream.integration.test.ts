import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { createLifecycle } from '@steppe/runtime/di';
import { eventually, MockServer, SimClock } from '@steppe/testing';
import express from 'express';
import { Container } from 'inversify';
import { once } from 'node:events';
import { get, type IncomingMessage, type RequestListener } from 'node:http';
import { createLogStream } from './create-log-stream.js';
import { LogStream, logStreamModule, LogStreamOptions } from './di/index.js';
import { MemoryRing } from './history/memory-ring.js';

const serve = async (listener: RequestListener): Promise<string> => (await MockServer.start(listener)).url;

/** The log of a container, which is closed by stopping that. */
function throughContainer(options: LogStreamOptions): LogStream {
  const container = new Container();
  container.load(logStreamModule);
  container.bind(LogStreamOptions).toConstantValue(options);
  const lifecycle = createLifecycle(container);
  const started = lifecycle.start();
  return { ...container.get(LogStream), close: () => started.then(() => lifecycle.stop()) };
}

describe.each([
  ['by the factory', createLogStream],
  ['through the container', throughContainer],
])('a log that is built %s', (_way, create: (options: LogStreamOptions) => LogStream) => {
  let log: LogStream;
  let server: MockServer;
  let url: string;
  beforeEach(async () => {
    log = create({ name: 'shop', output: false, historyBytes: 100_000 });
    server = await MockServer.start(express().use('/ops/logs', log.handler()));
    url = `${server.url}/ops/logs`;
  });
  afterEach(async () => {
    await log.close();
  });

  /** A reader that takes nothing until `read` is called. */
  async function open(query: string, headers: Readonly<Record<string, string>> = {}) {
    const [response] = (await once(get(`${url}?${query}`, { headers }), 'response')) as [IncomingMessage];
    response.on('error', () => undefined);
    const reader = {
      response,
      text: '',
      read: () => void response.setEncoding('utf8').on('data', (chunk: string) => (reader.text += chunk)),
    };
    return reader;
  }

  test('each reader has its own level and format, and is removed when it leaves', async () => {
    const [text, objects] = [await open(''), await open('level=debug', { accept: 'application/x-ndjson' })];
    for (const reader of [text, objects]) reader.read();
    log.logger.debug('cart read');
    log.logger.info('order placed', { id: 7 });
    await eventually(() => expect(text.text).toMatch(/^\S+ \[INFO\] {2}shop: order placed: id=7\n$/));
    await eventually(() => expect(objects.text).toMatch(/"cart read".*\n(\{\}\n)*.*"order placed".*"@seq":\d+/));
    for (const { response } of [text, objects]) response.destroy();
    await eventually(() => expect(log.hub.subscribers).toBe(0));
  });

  test('server-sent events resume after Last-Event-ID', async () => {
    const first = log.hub.nextSequence;
    for (const message of ['one', 'two']) log.logger.info(message);
    const reader = await open('format=events&tail=5', { 'last-event-id': `${first}` });
    reader.read();
    log.logger.info('three');
    await eventually(() => expect(reader.text.match(/(?<=shop: )\w+/g)).toEqual(['two', 'three']));
    expect(reader.text).toContain(`id: ${first + 1}\n`);
    expect(reader.response.headers['content-type']).toBe('text/event-stream; charset=utf-8');
  });

  test('the history can be filtered', async () => {
    for (const id of [1, 2, 3, 4]) log.logger.named('db').info('query', { id, odd: id % 2 === 1 });
    const response = await fetch(`${url}?follow=false&logger=shop.db&field.odd=true&grep=qu.ry&tail=1&json=true`);
    expect(await response.json()).toMatchObject({ '@module': 'shop.db', id: 3 });
  });

  const search = async (grep: string, more = ''): Promise<string> =>
    (await fetch(`${url}?follow=false&grep=${encodeURIComponent(grep)}${more}`)).text();

  test.each(['ECONNRESET|ETIMEDOUT', 'price (EUR)', 'said "no"', '"id":\\d'])(
    'grep=%s finds the end of a long record',
    async (grep) => {
      log.logger.info('other');
      log.logger.info('failed', {
        pad: 'x'.repeat(20_000),
        cause: 'ECONNRESET price (EUR) said "no"',
        order: { id: 7 },
      });
      expect(await search(grep)).toMatch(/^\S+ \[INFO\] {2}shop: failed: [^\n]+\n$/);
    },
  );

  test('a record that is too long for a pattern is reported, and a string still finds it', async () => {
    const live = await open('format=ndjson&grep=needle|pin');
    live.read();
    const from = log.hub.nextSequence;
    log.logger.info(`${'x'.repeat(70_000)} needle`);
    const report = new RegExp(
      `^\\[WARN\\] Monitor may have dropped .* from=${from} to=${from} reason="too long to be searched`,
    );
    for (const more of ['', '&tail=1']) expect(await search('needle|pin', more)).toMatch(report);
    await eventually(() => expect(live.text).toContain(`{"@gap":{"from":${from},"lost":1,"reason":"too long`));
    expect(await search('needle')).toContain('x needle');
  });

  const flood = (): void => {
    for (let i = 0; i < 20_000; i += 1) log.logger.info('x'.repeat(1_000));
  };

  test('a slow reader is told what it has lost', async () => {
    const reader = await open('format=ndjson');
    flood();
    log.logger.info('last');
    reader.read();
    await eventually(() => expect(reader.text.includes('"last"')).toBe(true));
    const lost = Array.from(reader.text.matchAll(/"lost":(\d+)/g), ([, count]) => Number(count));
    expect(lost).not.toEqual([]);
    expect(lost.reduce((sum, count) => sum + count, reader.text.match(/"@seq"/g)?.length ?? 0)).toBe(20_001);
  });

  test.each(['text', 'ndjson', 'events'])(
    'a reader of %s gets the records from just before the close',
    async (format) => {
      const response = await fetch(`${url}?format=${format}`);
      for (let n = 0; n < 600; n += 1) log.logger.info('last words', { n });
      await log.close();
      expect((await response.text()).match(/last words/g)).toHaveLength(600);
    },
  );

  test.each(['AT&T <b>', 'a\tb', 'one\ntwo', 'in C:\\dir', 'say "C:\\temp"'])(
    'grep finds %j as it was logged, at any depth',
    async (text) => {
      log.logger.info('flat', { text });
      log.logger.info('nested', { order: { text } });
      log.logger.info('listed', { orders: [{ text }], lists: [[text]] });
      const found = await (await fetch(`${url}?follow=false&grep=${encodeURIComponent(text)}`)).text();
      expect(found).toMatch(/flat.*nested.*listed/s);
    },
  );

  test('a record that is larger than the history becomes a gap, and displaces no other', async () => {
    for (const text of ['before', 'x'.repeat(200_000), 'after']) log.logger.info(text, { n: 1 });
    expect(await (await fetch(`${url}?follow=false`)).text()).toMatch(
      /before: n=1\n.*dropped 1 logs.*\n.*after: n=1\n$/,
    );
  });

  test('the numbers between two runs are not counted as lost records', async () => {
    const text = await (await fetch(`${url}?follow=false&since=seq:5`)).text();
    expect(text).toMatch(/^\[WARN\] Monitor may have dropped logs .*earlier run/);
  });

  test('close ends the streams, also that of a stalled reader, and refuses new ones', async () => {
    const [idle] = [await open('level=error'), await open('format=ndjson')];
    idle.read();
    const ended = once(idle.response, 'end');
    flood();
    await new Promise(setImmediate);
    await log.close();
    await ended;
    expect([log.hub.subscribers, (await fetch(url)).status]).toEqual([0, 503]);
    // Node's own `close` waits for open streams, so it proves that none is left.
    await new Promise((resolve) => server.raw.close(resolve));
  });

  test.each([
    ['level=loud', 'invalid level: it must be one of trace, debug, info, warn, error, off, got "loud"'],
    ['format=xml', 'invalid format: it must be one of text, ndjson, events, got "xml"'],
    ['follow=perhaps', 'invalid follow:'],
    ['tail=-1', 'invalid tail:'],
    ['since=yesterday', 'invalid since:'],
    ['grep=(', 'invalid grep:'],
  ])('%s gets 400', async (query, text) => {
    const response = await fetch(`${url}?${query}`);
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(text)]);
  });

  test('authorize decides before anything is sent', async () => {
    log.logger.info('private');
    const guarded = await serve(log.handler({ authorize: ({ headers }) => headers['x-role'] === 'admin' }));
    const textFor = async (role: string) =>
      (await fetch(`${guarded}?follow=0`, { headers: { 'x-role': role } })).text();
    expect([await textFor('guest'), await textFor('admin')]).toEqual([
      'permission denied\n',
      expect.stringContaining('private'),
    ]);
  });

  test.each([{ level: 'loud' }, { historyLevel: 'INFO' }, { historyBytes: -1 }])('%j is refused', (options) => {
    expect(() => create(options as LogStreamOptions)).toThrow(`${Object.keys(options).join()} must be`);
  });

  test.each([[{ authorise: () => false }], [{ authorize: undefined }], [() => false]])(
    'a handler with the options %p is refused, because it would be open',
    (options) => {
      expect(() => create({ output: false }).handler(options as never)).toThrow('the only option');
    },
  );

  test('an error in place of a message reaches the history', async () => {
    const own = create({ output: false });
    own.logger.error(new Error('direct') as never);
    expect(await (await fetch(`${await serve(own.handler())}/?follow=false`)).text()).toMatch(/\[ERROR\].*direct/);
  });

  test('a history that was opened earlier than the log has no gap before the first record', async () => {
    const clock = new SimClock();
    const history = new MemoryRing({ maxBytes: 1_000, maxAgeMs: 0 }, { clock });
    await clock.advance(5);
    const own = create({ output: false, history, clock });
    expect(own.hub.nextSequence).toBe(history.firstSequence);
    await own.close();
  });

  test('a history of the caller is written, served and closed once', async () => {
    const close = jest.fn(() => undefined);
    const history = Object.assign(new MemoryRing({ maxBytes: 1_000, maxAgeMs: 0 }, { clock: new SimClock() }), {
      close,
    });
    const own = create({ output: false, history });
    own.logger.info('kept');
    expect(await (await fetch(`${await serve(own.handler())}/?follow=false`)).text()).toContain('kept');
    await Promise.all([own.close(), own.close()]);
    expect([own.history === history, close.mock.calls.length]).toEqual([true, 1]);
    expect(() => create({ history: false, historyBytes: 1 })).toThrow('leave them out');
  });
});
