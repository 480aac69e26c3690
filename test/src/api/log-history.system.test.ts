import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import { FrameReader } from '@steppe/log-stream';
import type { Logger as LoggerType } from '@steppe/runtime';
import { Logger } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ObservedClock } from '../kit/observed-clock.js';
import { SPEC_TOKENS, startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { openStream, type OpenStream } from './open-stream.js';

const directory = createTempDirectory();

const streams: OpenStream[] = [];
afterEach(() => {
  for (const stream of streams.splice(0)) stream.leave();
});

/** Starts an agent with a log ring that logs only what the tests write. */
async function startAgent(options: Parameters<typeof startDevAgent>[0] = {}) {
  const box: { logger?: LoggerType } = {};
  const spy = new ContainerModule(({ onActivation }) => {
    onActivation(Logger, (_, instance) => (box.logger = instance));
  });
  const agent = await startDevAgent({
    ...options,
    settings: { logRing: { enabled: true, path: join(directory, 'ring') }, ...options.settings },
    modules: [spy],
  });
  const logger = box.logger as LoggerType;
  return { agent, log: logger.named('test') };
}

const EVENTS = { Accept: 'text/event-stream' };
const NDJSON = { Accept: 'application/x-ndjson' };

interface Event {
  readonly id: number;
  readonly text: string;
}

const eventsOf = (text: string): Event[] =>
  text
    .split('\n\n')
    .map((block) => ({
      id: Number(/^id: (\d+)$/m.exec(block)?.[1] ?? Number.NaN),
      text: [...block.matchAll(/^(event|data): (.*)$/gm)].map(([line]) => line).join('\n'),
    }))
    .filter(({ id }) => !Number.isNaN(id));

describe('an agent with a log ring', () => {
  let agent: TestAgent;
  let log: LoggerType;
  beforeAll(async () => {
    ({ agent, log } = await startAgent());
  });
  afterAll(() => agent.stop());

  const open = async (search: string, headers: Record<string, string> = {}): Promise<OpenStream> => {
    const stream = await openStream(agent, `/v1/agent/monitor?logger=test&${search}`, { headers });
    streams.push(stream);
    return stream;
  };
  /** Reads a stream that ends by itself. */
  const past = async (search: string): Promise<string> => (await open(`follow=false&plain=true&${search}`)).readAll();
  const messages = (text: string): string[] => [...text.matchAll(/test: (\S+)/g)].map((match) => match[1] ?? '');

  test('returns past records, and ends at the requested point', async () => {
    for (const name of ['one', 'two', 'three']) log.info(name, { name });
    expect(messages(await past(''))).toEqual(['one:', 'two:', 'three:']);
    expect(messages(await past('tail=2'))).toEqual(['two:', 'three:']);
    expect(messages(await past('since=10m&field.name=two'))).toEqual(['two:']);
    expect(messages(await past('grep=t(w|hr)'))).toEqual(['two:', 'three:']);
    expect(messages(await past(`grep=${encodeURIComponent('name=one')}`))).toEqual(['one:']);
    expect(await past(`since=${new Date(Date.now() + 60_000).toISOString()}`)).toBe('');
    expect(await past('log_level=error')).toBe('');
    expect(await past('logger=other&grep=nothing')).toBe('');
  });

  test('sends past records in frames, too', async () => {
    log.info('framed');
    const stream = await open('tail=1&follow=false');
    expect(stream.response.headers.get('content-type')).toBe('application/json');
    const frames = new FrameReader().push(Buffer.from(await stream.readAll()));
    expect(frames.map(({ fileEvent }) => fileEvent)).toEqual(['log']);
    expect(Buffer.concat(frames.map(({ data }) => data)).toString()).toMatch(/\[INFO\] {2}test: framed\n$/);
  });

  test('continues from past to new records without gaps or duplicates', async () => {
    log.info('past');
    const stream = await open('tail=1&plain=true');
    log.info('present');
    expect(messages(await stream.readUntil('present'))).toEqual(['past', 'present']);
  });

  test('sends events with numbers, so that a reader can resume after an interruption', async () => {
    const first = await open('', EVENTS);
    expect(first.response.headers.get('content-type')).toBe('text/event-stream');
    log.info('e1');
    log.info('e2');
    const seen = eventsOf(await first.readUntil('e2\n\n'));
    expect(seen.map(({ text }) => text)).toEqual([
      expect.stringMatching(/^data: .*test: e1$/),
      expect.stringMatching(/^data: .*test: e2$/),
    ]);
    first.leave();
    log.info('e3');
    const again = await open('since=1h&tail=50', { ...EVENTS, 'Last-Event-ID': `${seen[0]?.id}` });
    log.info('e4');
    const rest = eventsOf(await again.readUntil('e4\n\n'));
    expect(rest.map(({ text }) => text.replace(/.*test: /, ''))).toEqual(['e2', 'e3', 'e4']);
    expect(rest[0]?.id).toBe(seen[1]?.id);
    expect(messages(await past(`since=seq:${seen[1]?.id}`))).toEqual(['e2', 'e3', 'e4']);
  });

  test('sends NDJSON objects with their numbers', async () => {
    const stream = await open('', NDJSON);
    expect(stream.response.headers.get('content-type')).toBe('application/x-ndjson');
    log.warn('object', { a: '\n', '@seq': 1 });
    const [line = ''] = (await stream.readUntil('\n')).split('\n');
    const object = JSON.parse(line) as Record<string, unknown>;
    expect(object).toMatchObject({ '@level': 'warn', '@message': 'object', '@module': 'test', a: '\n' });
    expect(object['@seq']).toBeGreaterThan(1e15);
  });

  test('reports deleted records as a gap with their numbers', async () => {
    log.info('still here');
    const object = JSON.parse(
      await (
        await openStream(agent, '/v1/agent/monitor?follow=false&tail=1&logger=test', { headers: NDJSON })
      ).readAll(),
    ) as { '@seq': number };
    const oldest = JSON.parse(
      (await (await openStream(agent, '/v1/agent/monitor?follow=false', { headers: NDJSON })).readAll()).split(
        '\n',
      )[0] ?? '',
    ) as { '@seq': number };
    const from = oldest['@seq'] - 1_000;
    const stream = await open(`since=seq:${from}&follow=false`, EVENTS);
    const [gap, ...rest] = eventsOf(await stream.readAll());
    const reason = 'records of an earlier run were lost in a crash, or have been deleted';
    const lost = `{"from":${from},"lost":1000,"reason":"${reason}","to":${oldest['@seq'] - 1}}`;
    expect(gap).toEqual({ id: oldest['@seq'] - 1, text: `event: gap\ndata: ${lost}` });
    expect(rest.at(-1)?.id).toBe(object['@seq']);
  });

  test.each([
    ['since=yesterday', 'since: it must be a duration, an RFC 3339 time or seq:<number>, got "yesterday"'],
    ['since=-5m', 'since: it must be a duration, an RFC 3339 time or seq:<number>, got "-5m"'],
    [
      'since=seq:12345678901234567',
      'since: it must be a duration, an RFC 3339 time or seq:<number>, got "seq:12345678901234567"',
    ],
    ['tail=-1', 'tail: it must be a number from 0 to 100000, got "-1"'],
    ['tail=1000000', 'tail: it must be a number from 0 to 100000, got "1000000"'],
    ['follow=no', 'follow: strconv.ParseBool: parsing "no": invalid syntax'],
    ['grep=(', 'grep: error parsing regexp: missing closing ): `(`'],
    [`grep=${'[a-z]'.repeat(1000)}`, 'grep: error parsing regexp: more than 4096 characters'],
    ['logger=a&'.repeat(17), 'logger: at most 16 values are allowed'],
    ['field.a=1&'.repeat(17), 'field.<key>: at most 16 values are allowed'],
  ])('monitor?%s gives 400 with the reason', async (search, text) => {
    expect(await agent.request(`/v1/agent/monitor?${search}`)).toMatchObject({
      status: 400,
      text: `Unknown option for ${text}`,
    });
  });

  test('rejects an invalid event id', async () => {
    const reply = await agent.request('/v1/agent/monitor', { headers: { ...EVENTS, 'Last-Event-ID': 'x' } });
    expect(reply).toMatchObject({
      status: 400,
      text: 'Unknown option for Last-Event-ID: it must be the number of a record, got "x"',
    });
  });
});

test('a stored log survives a restart without a gap, and its numbers continue', async () => {
  const settings = { logRing: { enabled: true, path: join(directory, 'restarted') } };
  const first = await startAgent({ settings });
  first.log.info('before');
  const stream = await openStream(first.agent, '/v1/agent/monitor', { headers: EVENTS });
  first.log.info('seen');
  const [seen] = eventsOf(await stream.readUntil('seen\n\n'));
  await first.agent.stop();
  const second = await startAgent({ settings });
  second.log.info('after');
  const again = await openStream(second.agent, '/v1/agent/monitor?logger=test&log_level=debug', {
    headers: { ...EVENTS, 'Last-Event-ID': `${seen?.id}` },
  });
  const rest = eventsOf(await again.readUntil('after\n\n'));
  expect(rest.map(({ text }) => text.replace(/.*test: /, ''))).toEqual(['after']);
  again.leave();
  await second.agent.stop();
});

describe('an agent without stored logs', () => {
  let agent: TestAgent;
  let log: LoggerType;
  beforeAll(async () => {
    ({ agent, log } = await startAgent({ settings: { logRing: { enabled: false } } }));
  });
  afterAll(() => agent.stop());

  test.each(['since=5m', 'tail=10', 'follow=false', 'follow=false&since=seq:1'])(
    'monitor?%s reports that',
    async (search) => {
      expect(await agent.request(`/v1/agent/monitor?${search}`)).toMatchObject({
        status: 400,
        text: 'log history is not available: log_ring is not enabled on the agent',
      });
    },
  );

  test('tells a resuming reader the numbers of the records it missed', async () => {
    const stream = await openStream(agent, '/v1/agent/monitor?logger=test', { headers: EVENTS });
    log.info('a');
    const [a] = eventsOf(await stream.readUntil('a\n\n'));
    stream.leave();
    // The agent logs the end of the request, which takes a number too.
    await eventually(() => expect(agent.log.at(-1)).toContain('monitor?logger=test'));
    log.info('b');
    const again = await openStream(agent, '/v1/agent/monitor?logger=test', {
      headers: { ...EVENTS, 'Last-Event-ID': `${a?.id}` },
    });
    log.info('c');
    const [gap, c] = eventsOf(await again.readUntil('test: c\n\n'));
    const { from, to } = JSON.parse(gap?.text.replace(/[^]*data: /, '') ?? '') as { from: number; to: number };
    expect([from, c?.id]).toEqual([(a?.id ?? 0) + 1, to + 1]);
    again.leave();
  });
});

test('an agent with a system log sends its lines there with their severities', async () => {
  const out = join(directory, 'syslog');
  writeFileSync(join(directory, 'logger'), `#!/bin/sh\nexec cat >> ${out}\n`, { mode: 0o755 });
  const { agent, log } = await startAgent({
    settings: { enableSyslog: true, syslogFacility: 'daemon', logRing: { enabled: false } },
    environment: { PATH: `${directory}:/usr/bin:/bin` },
  });
  log.warn('for the system log', { a: 1 });
  await agent.stop();
  expect(readFileSync(out, 'utf8')).toContain('<28>test: for the system log: a=1\n');
});

describe('the level of a logger', () => {
  let agent: TestAgent;
  let log: LoggerType;
  const clock = new ObservedClock();
  beforeAll(async () => {
    ({ agent, log } = await startAgent({
      clock,
      tokens: SPEC_TOKENS,
      settings: { logLevel: 'WARN', logRing: { enabled: false } },
    }));
  });
  afterAll(() => agent.stop());

  const put = (body: unknown, token = 'agent-write') =>
    agent.request('/v1/agent/log-level', { method: 'PUT', token, body: JSON.stringify(body) });
  const get = async () => (await agent.request('/v1/agent/log-level', { token: 'agent-read' })).json() as unknown;

  test('can be changed for a limited time, is visible to readers, and expires', async () => {
    log.debug('unseen');
    const reply = await put({ Logger: 'test', Level: 'debug', TTL: '7h' });
    expect(reply.status).toBe(200);
    expect(reply.json()).toEqual({
      Level: 'WARN',
      Loggers: [{ Logger: 'test', Level: 'DEBUG', Expires: expect.stringMatching(/^\d{4}-.*Z$/) }],
    });
    expect(await get()).toEqual(reply.json());
    log.debug('seen');
    log.named('below').debug('seen, too');
    expect(agent.log.join('')).toMatch(/test: seen\n.*test\.below: seen, too\n/);
    expect(agent.log.join('')).not.toContain('unseen');
    await clock.fireHours(7);
    await eventually(async () => expect(await get()).toEqual({ Level: 'WARN', Loggers: [] }));
    log.debug('over');
    expect(agent.log.join('')).not.toContain('over');
  });

  test('can be reset early', async () => {
    await put({ Logger: 'test', Level: 'trace' });
    expect(((await get()) as { Loggers: unknown[] }).Loggers).toHaveLength(1);
    expect((await put({ Logger: 'test' })).json()).toEqual({ Level: 'WARN', Loggers: [] });
  });

  test.each([
    [{ Level: 'loud' }, 'Unknown log level: loud'],
    [{ Level: 7 }, 'Level must be a string, got 7'],
    [{ Level: 'debug', TTL: '48h' }, 'TTL must be a duration from 1ms to 24h, got "48h"'],
    [{ Level: 'debug', TTL: '0s' }, 'TTL must be a duration from 1ms to 24h, got "0s"'],
    [{ Level: 'debug', TTL: 'soon' }, 'TTL must be a duration from 1ms to 24h, got "soon"'],
    [{ Level: 'debug', Logger: 'a b' }, 'invalid logger name: "a b"'],
  ])('rejects %j', async (body, text) => {
    expect(await put(body)).toMatchObject({ status: 400, text });
  });

  test.each([
    ['PUT', '', 403],
    ['PUT', 'agent-read', 403],
    ['PUT', 'node-write', 403],
    ['GET', '', 403],
    ['GET', 'node-read', 403],
    ['GET', 'agent-read', 200],
  ])('%s as "%s" is %i', async (method, token, status) => {
    const credential = token === '' ? {} : { token };
    expect((await agent.request('/v1/agent/log-level', { method, ...credential })).status).toBe(status);
  });

  test('rejects two targets and an unknown server', async () => {
    const ask = (search: string) => agent.request(`/v1/agent/log-level?${search}`, { token: 'agent-read' });
    expect(await ask('node_id=a&server_id=b')).toMatchObject({
      status: 400,
      text: 'Cannot target node and server simultaneously',
    });
    expect(await ask('server_id=nope')).toMatchObject({ status: 400, text: 'unknown Nomad server nope' });
  });
});
