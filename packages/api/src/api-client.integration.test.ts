import { describe, expect, test } from '@jest/globals';
import { closedPort, createTempDirectory, MockServer } from '@steppe/testing';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { WebSocketServer } from 'ws';
import { ApiClient, ConnectionFailed, UnexpectedResponse } from './index.js';
import { reportIn } from './errors.js';
import { createClient } from './node/index.js';

type Answer = (request: IncomingMessage, response: ServerResponse) => unknown;

async function listen(answer: Answer, socketPath?: string): Promise<string> {
  const server = await MockServer.start((request, response) => void answer(request, response), { socketPath });
  return server.url;
}

/** Answers each request with the next reply, the last one again and again, and records what it was asked. */
function answering(replies: readonly ((response: ServerResponse) => void)[], seen: string[] = []): RequestListener {
  let count = 0;
  return (request: IncomingMessage, response) => {
    seen.push(`${request.method} ${request.url}`);
    (replies[count] ?? replies.at(-1))?.(response);
    count += 1;
  };
}

const json =
  (value: unknown, headers: Readonly<Record<string, string>> = {}) =>
  (response: ServerResponse): void =>
    void response.writeHead(200, { 'Content-Type': 'application/json', ...headers }).end(JSON.stringify(value));
const failure =
  (status: number, text: string, headers: Readonly<Record<string, string>> = {}) =>
  (response: ServerResponse): void =>
    void response.writeHead(status, headers).end(text);

interface CommonOptions {
  readonly token?: string | undefined;
  readonly region?: string | undefined;
  readonly namespace?: string | undefined;
  readonly retries?: number | undefined;
}

/** The client with each of its transports. */
const clients = [
  ['fetch', (address: string, options: CommonOptions = {}) => new ApiClient({ address, ...options })],
  ['Node', (address: string, options: CommonOptions = {}) => createClient({ address, ...options }, {})],
] as const;

describe.each(clients)('with %s', (_, connect) => {
  test.each(['PUT', 'POST', 'DELETE'])('sends a body with %s', async (method) => {
    const address = await listen(async (request, response) => {
      const chunks: Buffer[] = [];
      for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk);
      json({ got: Buffer.concat(chunks).toString() })(response);
    });
    const { body } = await connect(address).send(method, '/v1/x', { body: 'ä' });
    const chunks: Uint8Array[] = [];
    for await (const chunk of body) chunks.push(chunk);
    expect(Buffer.concat(chunks).toString()).toBe('{"got":"ä"}');
  });

  test('fills the path, adds the query and sends the token', async () => {
    const seen: unknown[] = [];
    const address = await listen((request, response) => {
      seen.push([request.method, request.url, request.headers['x-nomad-token']]);
      json([])(response);
    });
    const client = connect(address, { token: 'secret', region: 'eu', namespace: 'apps' });
    await client.get('/v1/job/{id}', { id: 'web/api', stale: true });
    await client.get('/v1/any', {
      namespace: '*',
      topic: ['Job', 'Node'],
      fields: { 'field.a': 'b' },
      left: undefined,
    });
    expect(seen).toEqual([
      ['GET', '/v1/job/web%2Fapi?stale=true&region=eu&namespace=apps', 'secret'],
      ['GET', '/v1/any?namespace=*&topic=Job&topic=Node&field.a=b&region=eu', 'secret'],
    ]);
  });

  test('throws errors with status, code and reason', async () => {
    const client = connect(
      await listen(answering([failure(404, 'job not found', { 'X-Steppe-Error': 'JOB_NOT_FOUND' })])),
    );
    const error = await client.get('/v1/job/{id}', { id: 'x' }).catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(UnexpectedResponse);
    expect(error).toMatchObject({
      status: 404,
      code: 'JOB_NOT_FOUND',
      body: 'job not found',
      message: 'Unexpected response code: 404 (job not found)',
    });
  });

  test('writes JSON, with large numbers, and reads an empty reply', async () => {
    const bodies: string[] = [];
    const address = await listen((request, response) => {
      request.on('data', (chunk) => bodies.push(String(chunk))).on('end', () => response.end());
    });
    expect(await connect(address).put('/v1/any', {}, { a: 1, time: 1_700_000_000_000_000_000n })).toBeUndefined();
    expect(bodies).toEqual(['{"a":1,"time":1700000000000000000}']);
  });

  test('repeats reads after passing problems, and writes only if they were not handled', async () => {
    const seen: string[] = [];
    const busy = failure(503, 'busy');
    const client = connect(
      await listen(answering([busy, json({ ok: 1 }), busy, failure(500, 'No cluster leader'), json(2)], seen)),
    );
    expect(await client.get('/v1/any')).toEqual({ ok: 1 });
    await expect(client.put('/v1/any', {}, {})).rejects.toThrow('503');
    expect(await client.put('/v1/any', {}, {})).toBe(2);
    expect(seen).toHaveLength(5);
  });

  test('reads a report about something unhealthy once', async () => {
    const seen: string[] = [];
    const client = connect(await listen(answering([failure(429, '{"Healthy":false}')], seen)));
    expect(await client.get('/v1/operator/autopilot/health').catch(reportIn)).toEqual({ Healthy: false });
    expect(seen).toHaveLength(1);
  });

  test('says that an agent cannot be reached', async () => {
    const address = `http://${await closedPort()}`;
    const error = await connect(address, { retries: 0 })
      .put('/v1/any')
      .catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(ConnectionFailed);
    expect(error).toMatchObject({ isUnsent: true, message: expect.stringMatching(/ECONNREFUSED|connection refused/) });
  });

  test('reads a list page by page', async () => {
    const seen: string[] = [];
    const pages = [json([1, 2], { 'X-Nomad-NextToken': 'c' }), json([3])];
    const client = connect(await listen(answering(pages, seen)));
    const items: unknown[] = [];
    for await (const item of client.each('/v1/things', { per_page: 2 })) items.push(item);
    expect(items).toEqual([1, 2, 3]);
    expect(seen).toEqual(['GET /v1/things?per_page=2', 'GET /v1/things?per_page=2&next_token=c']);
  });

  test('stops when the pages of a list form a cycle', async () => {
    const pages = ['a', 'b', 'a'].map((token) => json([], { 'X-Nomad-NextToken': token }));
    const client = connect(await listen(answering(pages, [])));
    await expect(client.each('/v1/things', {}).next()).rejects.toThrow('repeats a page');
  });

  test('watches a value with blocking queries, and starts again when the index goes back', async () => {
    const seen: string[] = [];
    const states = [5, 9, 3, 4].map((index) => json(index, { 'X-Nomad-Index': `${index}` }));
    const client = connect(await listen(answering(states, seen)));
    const values: unknown[] = [];
    for await (const value of client.watch('/v1/thing', {}, { whileWaiting: { wait: '1m' } })) {
      if (values.push(value) === 4) break;
    }
    expect(values).toEqual([5, 9, 3, 4]);
    expect(seen).toEqual(['', '?wait=1m&index=5', '?wait=1m&index=9', ''].map((query) => `GET /v1/thing${query}`));
  });

  test('watches without repeating itself when an agent answers at once, as it does while it stops', async () => {
    const seen: string[] = [];
    const states = [0, 0, 5, 5, 6].map((index) => json(index, { 'X-Nomad-Index': `${index}` }));
    const client = connect(await listen(answering(states, seen)));
    const values: unknown[] = [];
    for await (const value of client.watch('/v1/thing')) {
      if (values.push(value) === 3) break;
    }
    expect(values).toEqual([0, 5, 6]);
    expect(seen).toEqual(['', '', '', '?index=5', '?index=5'].map((query) => `GET /v1/thing${query}`));
  });

  test('yields an unchanged value again after the time to wait, if there is one', async () => {
    const client = connect(await listen(answering([json(5, { 'X-Nomad-Index': '5' })])));
    const values: unknown[] = [];
    for await (const value of client.watch('/v1/thing', {}, { whileWaiting: { wait: '1s' } })) {
      if (values.push(value) === 2) break;
    }
    expect(values).toEqual([5, 5]);
  });

  test('treats an option or parameter of `undefined` as missing', async () => {
    const seen: string[] = [];
    const unset = { token: undefined, region: undefined, namespace: undefined, retries: undefined };
    const client = connect(await listen(answering([json([])], seen)), unset);
    await client.get('/v1/jobs', { namespace: undefined, per_page: undefined }, { signal: undefined });
    expect(seen).toEqual(['GET /v1/jobs']);
  });

  test.each([
    ['v1/jobs', {}, "a path must begin with a slash, got 'v1/jobs'"],
    ['/v1/job/{id}/plan', { id: '..' }, "id cannot be '..' in /v1/job/{id}/plan"],
    ['/v1/job/{id}', { id: '.' }, "id cannot be '.' in /v1/job/{id}"],
  ])('sends nothing to %s with %j', async (path, parameters, reason) => {
    const seen: string[] = [];
    const client = connect(await listen(answering([json([])], seen)));
    await expect(client.get(path, parameters)).rejects.toThrow(reason);
    expect(seen).toEqual([]);
  });

  test('says that a connection was lost within a reply', async () => {
    const address = await listen((_, response) => {
      response.writeHead(200, { 'Content-Length': 100 });
      response.write('[', () => response.destroy());
    });
    await expect(connect(address).get('/v1/jobs')).rejects.toThrow(ConnectionFailed);
  });

  test('does not repeat a request after a problem with TLS', async () => {
    const { url: address, raw: server } = await MockServer.start(answering([json([])]));
    let connections = 0;
    server.on('connection', () => (connections += 1));
    await expect(connect(address.replace('http:', 'https:')).get('/v1/jobs')).rejects.toThrow(ConnectionFailed);
    expect(connections).toBe(1);
  });

  test('accepts every successful status, such as 201 of an extension', async () => {
    const created = (response: ServerResponse): void => void response.writeHead(201).end('{"ID":"a"}');
    expect(await connect(await listen(answering([created]))).put('/v1/extension')).toEqual({ ID: 'a' });
  });

  test('refuses a token with a line end, without showing it', async () => {
    const client = connect(await listen(answering([json([])])), { token: 'secret\n' });
    await expect(client.get('/v1/jobs')).rejects.toThrow(
      /^the token contains a space, a line end or another invalid character$/,
    );
  });

  test.each([['text'], [{ a: 1 }]])('finds no items in %j', async (value) => {
    const client = connect(await listen(answering([json(value)])));
    await expect(client.each('/v1/thing').next()).rejects.toThrow('/v1/thing does not return a list');
  });

  test('yields the values of a stream, however they are cut and separated', async () => {
    const text = '{"a":"}\\"{"}\n{}\n{"b":{"c":"ü"}}{"d":1}';
    const address = await listen((_request, response) => {
      for (const byte of Buffer.from(text)) response.write(Buffer.from([byte]));
      response.end();
    });
    const values: unknown[] = [];
    for await (const value of connect(address).stream('/v1/events')) values.push(value);
    expect(values).toEqual([{ a: '}"{' }, { b: { c: 'ü' } }, { d: 1 }]);
  });

  test('reports a stream that was cut off', async () => {
    const address = await listen((_request, response) => response.end('{"a":1}{"b":'));
    const read = async (): Promise<void> => {
      for await (const _value of connect(address).stream('/v1/events'));
    };
    await expect(read()).rejects.toThrow('incomplete value, or is not JSON: {"b":');
  });

  test('stops a request when its signal aborts', async () => {
    const leave = new AbortController();
    const address = await listen(() => leave.abort(new Error('enough')));
    await expect(connect(address).get('/v1/any', {}, { signal: leave.signal })).rejects.toThrow();
  });

  test('names a part of the path that has no value', async () => {
    await expect(connect('http://127.0.0.1:1').get('/v1/job/{id}', { id: '' })).rejects.toThrow(
      '/v1/job/{id} needs a value for id',
    );
  });
});

test('reaches an agent over a Unix socket', async () => {
  const address = await listen(answering([json(['job'])]), join(createTempDirectory(), 'api.sock'));
  expect(await createClient({ address }, {}).get('/v1/jobs')).toEqual(['job']);
  expect(() => new ApiClient({ address })).toThrow('Unix sockets need the client of @steppe/api/node');
});

test('exchanges messages over a WebSocket, and throws the reason of its end', async () => {
  const { url: address, raw: server } = await MockServer.start(answering([json(1)]));
  const sockets = new WebSocketServer({ server });
  sockets.on('connection', (socket, { headers }) => {
    socket.send(JSON.stringify({ token: headers['x-nomad-token'] }));
    socket.on('message', (data) => {
      socket.send((data as Buffer).toString());
      socket.close(4_000, 'no such task');
    });
  });
  const socket = await createClient({ address, token: 'secret' }, {}).socket('/v1/exec', { task: 'a' });
  const messages = socket.messages()[Symbol.asyncIterator]();
  expect((await messages.next()).value).toEqual({ token: 'secret' });
  await socket.send({ stdin: 'x' });
  expect((await messages.next()).value).toEqual({ stdin: 'x' });
  await expect(messages.next()).rejects.toThrow('no such task');
  sockets.close();
});

test('finds the agent in the variables of Nomad', async () => {
  const seen: unknown[] = [];
  const address = await listen((request, response) => {
    seen.push([request.url, request.headers['x-nomad-token'], request.headers.authorization]);
    json([])(response);
  });
  const environment = {
    NOMAD_ADDR: `${address}/gate/`,
    NOMAD_TOKEN: 't',
    NOMAD_NAMESPACE: 'n',
    NOMAD_HTTP_AUTH: 'a:b',
  };
  await createClient({}, environment).get('/v1/jobs');
  expect(seen).toEqual([['/gate/v1/jobs?namespace=n', 't', `Basic ${btoa('a:b')}`]]);
  expect(() => createClient({}, { NOMAD_SKIP_VERIFY: 'maybe' })).toThrow('NOMAD_SKIP_VERIFY must be a boolean');
});
