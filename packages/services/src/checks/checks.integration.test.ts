import { afterEach, describe, expect, test } from '@jest/globals';
import { MockServer } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createHttp2Server, type Http2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { exampleCheck } from '../testing/example-check.js';
import { CheckStates } from './check-state.js';
import { runGrpcCheck } from './grpc-check.js';
import { runHttpCheck } from './http-check.js';
import { runTcpCheck } from './tcp-check.js';

const HOST = '127.0.0.1';
const open: { close(): unknown }[] = [];
afterEach(() => {
  for (const server of open.splice(0)) server.close();
});

async function listen(server: Http2Server): Promise<number> {
  server.listen(0, HOST);
  await once(server, 'listening');
  open.push(server);
  return (server.address() as AddressInfo).port;
}

const checkOf = (check: object) => exampleCheck({ Type: 'http', Path: '/', ...check });
const target = (port: number, signal = new AbortController().signal) => ({ host: HOST, port, signal });

describe('an HTTP check', () => {
  const serve = async (answer: (request: IncomingMessage, response: ServerResponse) => void) =>
    (await MockServer.start(answer)).port;

  test.each([
    [200, 'success', 'nomad: http ok'],
    [204, 'success', ''],
    [404, 'failure', 'not here'],
    [500, 'failure', 'not here'],
  ])('status %i is a %s', async (status, expected, output) => {
    const port = await serve((_request, response) => response.writeHead(status).end('not here'));
    expect(await runHttpCheck(checkOf({}), target(port))).toEqual({ status: expected, statusCode: status, output });
  });

  test('follows redirects, with its own headers, method and body', async () => {
    const seen: string[] = [];
    const port = await serve((request, response) => {
      const { headers, method, url } = request;
      seen.push([method, url, headers.host, headers['x-two']].join(' '));
      if (url === '/a') response.writeHead(307, { Location: '/b' }).end();
      else if (url === '/b') response.writeHead(301, { Location: '/c' }).end();
      else response.end('ok');
    });
    const check = checkOf({
      Path: 'a',
      Method: 'PUT',
      Body: '{}',
      Header: { Host: ['web.example'], 'X-Two': ['1', '2'] },
    });
    expect((await runHttpCheck(check, target(port))).status).toBe('success');
    expect(seen).toEqual(['PUT /a web.example 1, 2', 'PUT /b web.example 1, 2', 'GET /c web.example 1, 2']);
  });

  test.each([
    ['https://shop.invalid/login', 'failure', 500],
    ['https://login.invalid/', 'success', 302],
  ])('of an app stays at its instance after a redirect to %s', async (Location, status, statusCode) => {
    const port = await serve(({ url }, response) => response.writeHead(url === '/' ? 302 : 500, { Location }).end());
    const check = checkOf({ Header: { Host: ['shop.invalid'], 'X-Forwarded-Server': ['steppe-ingress'] } });
    expect(await runHttpCheck(check, target(port))).toMatchObject({ status, statusCode });
  });

  test('does not send its credentials after a redirect from HTTPS to HTTP', async () => {
    const [cert, key] = ['', '-key'].map((end) =>
      readFileSync(new URL(`../../../agent/test-fixtures/tls/server-global${end}.pem`, import.meta.url)),
    );
    const plain = await MockServer.start(({ headers }, response) => response.writeHead(401).end(headers.authorization));
    const secure = await MockServer.start((_, response) => response.writeHead(302, { Location: plain.url }).end(), {
      tls: { cert, key },
    });
    const check = checkOf({ Protocol: 'https', TLSSkipVerify: true, Header: { Authorization: ['secret'] } });
    expect(await runHttpCheck(check, target(secure.port))).toMatchObject({ statusCode: 401, output: '' });
  });

  test('does not send its host name and credentials to another host', async () => {
    const seen: unknown[] = [];
    const port = await serve(({ headers, url }, response) => {
      seen.push([headers.host, headers.authorization]);
      response.writeHead(url === '/' ? 302 : 200, { Location: `http://localhost:${port}/next` }).end();
    });
    await runHttpCheck(checkOf({ Header: { Host: ['web.example'], Authorization: ['Bearer x'] } }), target(port));
    expect(seen).toEqual([
      ['web.example', 'Bearer x'],
      [`localhost:${port}`, undefined],
    ]);
  });

  test.each([
    [{ Header: { 'X-A': ['1\r\nX-B: 2'] } }, 'Invalid character in header content'],
    [{ Header: { 'X A': ['1'] } }, 'must be a valid HTTP token'],
    [{ Method: 'GET /x' }, 'invalid method'],
    [{ Path: '/ftp' }, 'cannot follow the redirect to "ftp://localhost"'],
    [{}, 'stopped after 10 redirects'],
  ])('fails with %j', async (settings, reason) => {
    const port = await serve(({ url }, response) =>
      response.writeHead(302, { Location: url === '/' ? '/' : 'ftp://localhost' }).end(),
    );
    const outcome = await runHttpCheck(checkOf(settings), target(port));
    expect(outcome).toMatchObject({ status: 'failure', output: expect.stringContaining(reason) });
  });

  test('shows only the beginning of a long reply', async () => {
    const port = await serve((_request, response) => response.writeHead(503).end('x'.repeat(1_000_000)));
    expect((await runHttpCheck(checkOf({}), target(port))).output).toHaveLength(3_072);
  });

  test('says that there was no answer in time, or no server', async () => {
    const server = await MockServer.start();
    const { port } = server;
    const abort = new AbortController();
    const running = runHttpCheck(checkOf({}), target(port, abort.signal));
    abort.abort();
    expect((await running).output).toBe(`nomad: connection to ${HOST}:${port} timed out`);
    await server.close();
    expect((await runHttpCheck(checkOf({}), target(port))).output).toMatch(/^nomad: .*ECONNREFUSED/);
  });
});

test('a TCP check only connects', async () => {
  const server = await MockServer.start();
  const { port } = server;
  expect(await runTcpCheck(target(port))).toEqual({ status: 'success', statusCode: 0, output: 'nomad: tcp ok' });
  await server.close();
  expect((await runTcpCheck(target(port))).output).toMatch(/^connect ECONNREFUSED/);
});

test.each([
  ['shop.Web', 1, 'success', 'nomad: grpc ok'],
  ['', 2, 'failure', 'nomad: service is NOT_SERVING'],
])('a gRPC check asks for the service %j', async (service, status, expected, output) => {
  const asked: Buffer[] = [];
  const server = createHttp2Server();
  server.on('stream', (stream) => {
    stream.on('data', (chunk: Buffer) => asked.push(chunk));
    stream.on('end', () => {
      stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
      stream.end(Buffer.from([0, 0, 0, 0, 2, 0x08, status]));
    });
  });
  const port = await listen(server);
  const check = checkOf({ Type: 'grpc', GRPCService: service });
  expect(await runGrpcCheck(check, target(port))).toEqual({ status: expected, statusCode: 0, output });
  expect(Buffer.concat(asked).subarray(7).toString()).toBe(service);
});

test('thresholds ask for several equal results in a row', () => {
  const states = new CheckStates(
    checkOf({
      InitialStatus: 'critical',
      SuccessBeforePassing: 2,
      FailuresBeforeWarning: 1,
      FailuresBeforeCritical: 3,
    }),
  );
  const next = (...results: readonly ('success' | 'failure')[]) => results.map((status) => states.next({ status }));
  expect(next('success', 'failure', 'success', 'success')).toEqual(['critical', 'warning', 'warning', 'passing']);
  expect(next('failure', 'failure', 'failure')).toEqual(['warning', 'warning', 'critical']);
});
