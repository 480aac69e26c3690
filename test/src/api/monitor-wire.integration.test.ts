import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { FrameReader } from '@steppe/log-stream';
import type { Logger as LoggerType } from '@steppe/runtime';
import { Logger } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { request as httpRequest } from 'node:http';
import { constants, gunzipSync, inflateRawSync } from 'node:zlib';
import { ObservedClock } from '../kit/observed-clock.js';
import { secretOf, SPEC_TOKENS, startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { openStream, type OpenStream } from './open-stream.js';

const HEARTBEAT_MS = 1_000;
const FLUSH_MS = 200;
const clock = new ObservedClock();
let logger: LoggerType;
let agent: TestAgent;
beforeAll(async () => {
  const spy = new ContainerModule(({ onActivation }) => {
    onActivation(Logger, (_, instance) => (logger = instance));
  });
  agent = await startDevAgent({ clock, settings: { logLevel: 'ERROR' }, tokens: SPEC_TOKENS, modules: [spy] });
});
afterAll(() => agent.stop());

const streams: OpenStream[] = [];
afterEach(() => {
  for (const stream of streams.splice(0)) stream.leave();
});

async function monitor(search: string, headers: Record<string, string> = {}, method = 'GET'): Promise<OpenStream> {
  const stream = await openStream(agent, `/v1/agent/monitor?${search}`, { token: 'agent-read', headers, method });
  streams.push(stream);
  return stream;
}

const linesOf = (text: string): string => {
  const frames = new FrameReader().push(Buffer.from(text));
  return Buffer.concat(frames.map(({ data }) => data)).toString();
};

/** Reads the encoded body, which `fetch` would decode, until `done` returns true. */
function rawBody(headers: Record<string, string>, done: (bytes: Buffer) => boolean) {
  return new Promise<{ readonly headers: NodeJS.Dict<string | string[]>; readonly bytes: Buffer }>(
    (resolve, reject) => {
      const request = httpRequest(`${agent.url}/v1/agent/monitor?log_level=off`, {
        headers: { ...headers, 'X-Nomad-Token': secretOf('agent-read') },
      });
      request.on('response', (response) => {
        let bytes = Buffer.alloc(0);
        response.on('data', (chunk: Buffer) => {
          bytes = Buffer.concat([bytes, chunk]);
          if (!done(bytes)) return;
          resolve({ headers: response.headers, bytes });
          request.destroy();
        });
        response.on('error', () => undefined);
      });
      request.on('error', reject);
      request.end();
    },
  );
}
describe('headers and the first heartbeat', () => {
  test.each([
    ['', 'application/json', true],
    ['plain=true', 'text/plain', false],
    ['log_json=true', 'application/json', true],
    ['log_json=true&plain=true', 'text/plain', false],
    ['log_level=off', 'application/json', true],
    ['log_include_location=1', 'application/json', true],
  ])(
    'monitor?%s: headers arrive before any data, and then a heartbeat if the stream has frames',
    async (search, type, beats) => {
      const stream = await monitor(search);
      expect(stream.response.status).toBe(200);
      expect(stream.response.headers.get('content-type')).toBe(type);
      expect(stream.response.headers.get('vary')).toBe('Accept-Encoding');
      for (const name of ['x-nomad-index', 'x-nomad-knownleader', 'x-nomad-lastcontact']) {
        expect(stream.response.headers.has(name)).toBe(false);
      }
      if (!beats) return;
      await clock.fire(HEARTBEAT_MS);
      await stream.readUntil('{}');
    },
  );

  test('an idle plain stream sends its headers and no data', async () => {
    const stream = await monitor('plain=true&log_level=error');
    logger.warn('nobody sees this');
    await clock.fire(FLUSH_MS, HEARTBEAT_MS);
    logger.error('first');
    expect(await stream.readUntil('first\n')).toMatch(/^\d\S+ \[ERROR\] +first\n$/);
  });
});

describe('stream content', () => {
  test('a stream with a finer level than the agent includes records that the agent does not print', async () => {
    const stream = await monitor('log_level=trace&plain=true');
    logger.named('test').trace('very fine');
    await stream.readUntil('[TRACE] test: very fine\n');
    expect(agent.log.join('')).not.toContain('very fine');
    expect(logger.isEnabled('trace')).toBe(true);
  });

  test('an empty level means INFO', async () => {
    const stream = await monitor('log_level=&plain=true');
    logger.debug('too fine');
    logger.info('just right');
    const text = await stream.readUntil('just right');
    expect(text).not.toContain('too fine');
  });

  test('a completed request is logged at debug level with method, path and duration', async () => {
    const stream = await monitor('log_level=debug&plain=true');
    await agent.request('/v1/agent/self?from=stream', { token: 'unknown' });
    expect(await stream.readUntil('from=stream duration=')).toMatch(
      /\[DEBUG\] http: request complete: method=GET path="?\/v1\/agent\/self\?from=stream"? duration=\d+(\.\d+)?ms\n/,
    );
  });

  test('plain JSON lines are sent unchanged, and logged text cannot end a line', async () => {
    const stream = await monitor('log_json=true&plain=true');
    logger.named('test').warn('two\nlines', { 'a"b': '}{' });
    const [line = ''] = (await stream.readUntil('}{')).split('\n');
    expect(JSON.parse(line)).toMatchObject({ '@message': 'two\nlines', 'a"b': '}{' });
  });

  test('unknown parameters are ignored, and any method starts a stream', async () => {
    for (const method of ['GET', 'POST', 'PUT', 'DELETE']) {
      const stream = await monitor('origin=end&offset=50000&follow=true&log_level=warn', {}, method);
      expect(stream.response.status).toBe(200);
      logger.warn(`asked by ${method}`);
      expect(linesOf(await stream.readUntil('"Data"'))).toContain(`asked by ${method}`);
    }
  });
});

describe('response compression', () => {
  const flushed = { finishFlush: constants.Z_SYNC_FLUSH };

  test('uses gzip or deflate if they are listed without a quality value, and each frame can be decoded on arrival', async () => {
    const gzip = await rawBody({ 'Accept-Encoding': 'br, gzip' }, (bytes) => gunzipSync(bytes, flushed).length >= 2);
    expect([gzip.headers['content-encoding'], gunzipSync(gzip.bytes, flushed).toString()]).toEqual(['gzip', '{}']);
    const raw = await rawBody({ 'Accept-Encoding': 'deflate' }, (bytes) => inflateRawSync(bytes, flushed).length >= 2);
    expect([raw.headers['content-encoding'], inflateRawSync(raw.bytes, flushed).toString()]).toEqual(['deflate', '{}']);
  });

  test('ignores encodings with a quality value', async () => {
    const { headers, bytes } = await rawBody({ 'Accept-Encoding': 'gzip;q=1, br' }, () => true);
    expect([headers['content-encoding'], bytes.toString()]).toEqual([undefined, '{}']);
  });
});

describe('invalid stream requests', () => {
  test.each(['/v1/agent/monitor/', '/v1/agent/monitor/export/', '/v1/agent/monitor/nope'])(
    '%s is not a route',
    async (path) => {
      expect(await agent.request(path, { token: 'root' })).toMatchObject({ status: 404, text: '' });
    },
  );

  test.each([
    ['tRUE', 'plain'],
    ['yes', 'plain'],
    [' true', 'plain'],
  ])('%j is not a boolean', async (value, name) => {
    expect(
      await agent.request(`/v1/agent/monitor?${name}=${encodeURIComponent(value)}`, { token: 'root' }),
    ).toMatchObject({
      status: 400,
      text: `Unknown option for plain: strconv.ParseBool: parsing "${value}": invalid syntax`,
    });
  });

  test.each(['1', 't', 'T', 'TRUE', 'true', 'True', '0', 'f', 'F', 'FALSE', 'false', 'False', ''])(
    '%j is a boolean',
    async (value) => expect((await monitor(`plain=${value}`)).response.status).toBe(200),
  );

  test.each([
    ['', undefined, 403, 'Permission denied'],
    ['', 'unrelated', 403, 'Permission denied'],
    ['', 'unknown', 403, 'Permission denied'],
    ['', 'expired', 403, 'Permission denied'],
    ['log_level=loud', 'unrelated', 400, 'Unknown log level: loud'],
    // Callers that may not read logs learn nothing about nodes and servers.
    ['server_id=nope', 'unrelated', 403, 'Permission denied'],
    ['node_id=0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71', 'unrelated', 403, 'Permission denied'],
  ])('monitor?%s as %s gives %i before the first byte', async (search, token, status, text) => {
    const reply = await agent.request(`/v1/agent/monitor?${search}`, token === undefined ? {} : { token });
    expect(reply).toMatchObject({ status, text });
    expect(reply.headers.get('content-type')).toBe('text/plain; charset=utf-8');
  });
});
