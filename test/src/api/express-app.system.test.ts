import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { ExpressApp, ExpressContribution } from '@steppe/agent/di';
import { provide, Startable } from '@steppe/runtime/di';
import { MockServer } from '@steppe/testing';
import express from 'express';
import { ContainerModule } from 'inversify';
import { once } from 'node:events';
import { request, type IncomingMessage, type RequestListener, type RequestOptions } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { secretOf, startDevAgent, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

async function stoppedAfterTest(starting: Promise<TestAgent>): Promise<TestAgent> {
  const started = await starting;
  cleanups.push(() => started.stop());
  return started;
}

async function serve(listener: RequestListener): Promise<string> {
  return (await MockServer.start(listener)).url;
}

/** Sends the path as it is, which `fetch` would normalize. */
async function send(url: string, options: RequestOptions, body = '') {
  const [response] = (await once(request(url, { ...options, agent: false }).end(body), 'response')) as [
    IncomingMessage,
  ];
  const { date: _, 'x-nomad-lastcontact': __, ...headers } = response.headers;
  return { status: response.statusCode, headers, body: (await buffer(response)).toString('latin1') };
}

describe('the shortcut for /v1 and the Express app', () => {
  let started: TestAgent;
  beforeAll(async () => {
    started = await startServerAgent({ tokens: {}, settings: { enableDebug: true } });
    await started.request('/v1/var/a', { method: 'PUT', token: 'root', body: '{"Items":{"a":"b"}}' });
  });
  afterAll(async () => {
    await started.stop();
  });

  const root = { 'X-Nomad-Token': secretOf('root') };
  const preflight = { Origin: 'https://example.org', 'Access-Control-Request-Method': 'GET' };
  test.each<[status: number, method: string, path: string, headers?: Record<string, string>, body?: string]>([
    [200, 'GET', '/v1/regions'],
    [200, 'GET', '/v1/var/a?pretty', root],
    [200, 'GET', '/v1/var/a?index=1&wait=1s', root],
    [200, 'HEAD', '/v1/var/a', root],
    [204, 'OPTIONS', '/v1/var/a', preflight],
    [200, 'GET', '/v1/openapi.json', { 'Accept-Encoding': 'gzip' }],
    [200, 'POST', '/v1/search', root, '{"Prefix":"a","Context":"vars"}'],
    [409, 'PUT', '/v1/var/a?cas=0', root, '{"Items":{"a":"c"}}'],
    [400, 'PUT', '/v1/jobs', root, '{'],
    [403, 'GET', '/v1/jobs'],
    [404, 'GET', '/v1/job/a%2Fb', root],
    [405, 'PATCH', '/v1/jobs', root],
    [404, 'GET', '/v1/nothing'],
    [404, 'GET', '/v1/%zz'],
    [307, 'GET', '/v1//jobs?prefix=a'],
    [307, 'GET', '/ui'],
    [200, 'GET', '/debug/pprof/cmdline', root],
    [404, 'GET', '/nothing'],
  ])('give the same %i to %s %s', async (status, method, path, headers = {}, body = '') => {
    const options = { method, path, headers };
    const throughApp = await send(await serve(started.agent.app), options, body);
    expect(throughApp.status).toBe(status);
    expect(await send(started.url, options, body)).toEqual(throughApp);
  });
});

/** Records the paths of the requests that enter the app. */
function watchApp({ agent }: TestAgent): string[] {
  const paths: string[] = [];
  const app = agent.app as unknown as { handle: (request: IncomingMessage, ...rest: unknown[]) => void };
  const { handle } = app;
  app.handle = (incoming, ...rest) => {
    paths.push(incoming.url ?? '');
    handle.call(app, incoming, ...rest);
  };
  return paths;
}

test('a tool that wraps the app sees every request', async () => {
  const started = await stoppedAfterTest(startDevAgent());
  const paths = watchApp(started);
  const sent = ['/v1/regions', '/ui/', '/debug/pprof/', '/nothing'];
  for (const path of sent) await send(started.url, { path });
  expect(paths).toEqual(sent);
});

test('without middleware, the routes of /v1 do not pay for Express', async () => {
  const { agent } = await stoppedAfterTest(startServerAgent());
  const entered: boolean[] = [];
  const url = await serve((incoming, response) => {
    agent.requestHandler(incoming, response);
    entered.push('app' in incoming);
  });
  for (const path of ['/v1/regions', '/ui/']) await send(url, { path });
  expect(entered).toEqual([false, true]);
});

test('the token gives services the app of the agent', async () => {
  let injected: unknown;
  const module = new ContainerModule(({ bind }) => {
    provide(bind(Startable), { app: ExpressApp }, ({ app }) => {
      injected = app;
      return { name: 'example', phase: 'work', start: async () => undefined, stop: async () => undefined };
    });
  });
  const { agent } = await stoppedAfterTest(startServerAgent({ modules: [module] }));
  expect(injected).toBe(agent.app);
});

const teapot: express.RequestHandler = (_request, response) => void response.sendStatus(418);

test.each<[string, ContainerModule]>([
  [
    'a contribution',
    new ContainerModule(({ bind }) => {
      bind(ExpressContribution).toConstantValue({ order: -1, mount: (app) => void app.use(teapot) });
    }),
  ],
  [
    'a replaced app',
    new ContainerModule(({ rebind }) => void rebind(ExpressApp).toConstantValue(express().use(teapot))),
  ],
])('the middleware of %s turns the shortcut off', async (_, module) => {
  const started = await stoppedAfterTest(startServerAgent({ modules: [module] }));
  expect((await started.request('/v1/regions')).status).toBe(418);
});

test.each([
  ['server', startServerAgent],
  ['worker', startWorkerAgent],
])('routes that are added to the app of a running %s come before the 404', async (_, start) => {
  const started = await stoppedAfterTest(start());
  for (const path of ['/first', '/second']) {
    expect(await started.request(path)).toMatchObject({ status: 404, text: '' });
    started.agent.app.get(path, teapot);
    expect((await started.request(path)).status).toBe(418);
  }
  expect(await started.request('/third')).toMatchObject({ status: 404, text: '' });
});

test('errors of routes and middleware reach neither the caller nor the log with a stack or a body', async () => {
  const parser = new ContainerModule(({ bind }) => {
    bind(ExpressContribution).toConstantValue({ order: -1, mount: (app) => void app.use(express.json()) });
  });
  const started = await stoppedAfterTest(startServerAgent({ modules: [parser], settings: { logLevel: 'DEBUG' } }));
  const invalid = { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: '{"password":hunter2}' };
  expect(await started.request('/v1/var/a', invalid)).toMatchObject({ status: 400, text: 'Bad Request' });
  started.agent.app.get('/fails', () => Promise.reject(new Error('the disk is full')));
  expect(await started.request('/fails')).toMatchObject({ status: 500, text: 'Internal Server Error' });
  expect(started.log.join('')).toContain('the disk is full');
  expect(started.log.join('')).not.toContain('hunter2');

  const own: express.ErrorRequestHandler = (_error, _request, response, _next) => void response.sendStatus(418);
  started.agent.app.use(own);
  expect((await started.request('/fails')).status).toBe(418);
});

test('Express answers OPTIONS for the routes of the app', async () => {
  const started = await stoppedAfterTest(startServerAgent());
  started.agent.app.get('/hello', teapot);
  expect((await started.request('/hello', { method: 'OPTIONS' })).headers.get('allow')).toBe('GET, HEAD');
  expect(await started.request('/nothing', { method: 'OPTIONS' })).toMatchObject({ status: 404, text: '' });
});

test('another app can mount it, and gets the requests without a route', async () => {
  const started = await stoppedAfterTest(startServerAgent());
  const url = await serve(express().use('/cluster', started.agent.app).use(teapot));
  expect(await send(url, { path: '/cluster/v1/regions' })).toMatchObject({ status: 200, body: '["global"]' });
  expect((await send(url, { path: '/cluster/nothing' })).status).toBe(418);
  expect(await started.request('/nothing')).toMatchObject({ status: 404, text: '' });
});

test('the app of a stopped agent answers 503', async () => {
  const started = await startServerAgent();
  const url = await serve(started.agent.app);
  await started.stop();
  expect(await send(url, { path: '/v1/regions' })).toMatchObject({ status: 503, body: 'the agent has stopped' });
});
