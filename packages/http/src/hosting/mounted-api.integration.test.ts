import { expect, test } from '@jest/globals';
import { Deferred, silentLogger } from '@steppe/runtime';
import { MockServer, SimClock } from '@steppe/testing';
import { MountedApi } from './mounted-api.js';
import { mountPath, type RequestHandler } from './request-handler.js';

/** An API with the single route `/v1/path`, which replies where it was found; `/v1/endless` never ends by itself. */
const answer: RequestHandler = (request, response, next) => {
  if (request.url === '/v1/path') response.end(`${mountPath(request)} ${request.url}`);
  else if (request.url === '/v1/endless') response.write('first');
  else if (next === undefined) response.writeHead(404).end();
  else next();
};

function mountedApi(onStop = (): void => undefined) {
  const clock = new SimClock();
  const api = new MountedApi({
    handler: answer,
    hasRoute: (path) => path.startsWith('/v1/'),
    onStop,
    clock,
    logger: silentLogger,
  });
  return { api, clock };
}

async function serve(handler: RequestHandler): Promise<(path: string) => Promise<string>> {
  const { url } = await MockServer.start((request, response) => handler(request, response));
  return async (path) => {
    const reply = await fetch(`${url}${path}`);
    return `${reply.status} ${await reply.text()}`;
  };
}

test('answers 503 before the start and after the stop, but passes on requests without a route', async () => {
  const { api } = mountedApi();
  const get = await serve((request, response) =>
    api.handler(request, response, () => void response.end(`application ${request.url}`)),
  );
  expect(await get('/v1/path?a')).toBe('503 the agent has not started yet');
  expect(await get('/orders')).toBe('200 application /orders');
  api.start();
  expect(await get('/v1/path')).toBe('200  /v1/path');
  expect(await get('/orders')).toBe('200 application /orders');
  await api.stop();
  expect(await get('/v1/path')).toBe('503 the agent has stopped');
});

test('without an application to pass requests on to, answers 503 to all of them', async () => {
  const { api } = mountedApi();
  const get = await serve(api.handler);
  expect(await get('/orders')).toBe('503 the agent has not started yet');
  api.start();
  expect(await get('/orders')).toBe('404 ');
});

test('removes the path it is mounted at, and restores it for requests that it passes on', async () => {
  const { api } = mountedApi();
  api.start();
  const handler = api.handlerAt('/cluster/');
  const passOn = await serve((request, response) =>
    handler(request, response, () => void response.end(`application ${mountPath(request)} ${request.url}`)),
  );
  expect(await passOn('/cluster/v1/path')).toBe('200 /cluster /v1/path');
  expect(await passOn('/cluster/orders?a=1')).toBe('200 application  /cluster/orders?a=1');
  expect(await passOn('/clusters/v1/path')).toBe('200 application  /clusters/v1/path');
  expect(await passOn('/v1/path')).toBe('200 application  /v1/path');
  const alone = await serve(handler);
  expect(await alone('/cluster')).toBe('404 ');
  expect(await alone('/v1/path')).toBe('404 ');
});

test('ends running replies when it stops, by force after a second', async () => {
  let isStopped = false;
  const { api, clock } = mountedApi(() => {
    isStopped = true;
  });
  api.start();
  const received = new Deferred<void>();
  const get = await serve((request, response) => {
    api.handler(request, response);
    received.resolve();
  });
  const reply = get('/v1/endless').catch(() => 'interrupted');
  await received.promise;
  const stopped = api.stop();
  expect(isStopped).toBe(true);
  await clock.advance(1_000);
  await stopped;
  expect(await reply).toBe('interrupted');
  expect(clock.pending).toBe(0);
});

test('ignores requests whose caller has already disconnected', async () => {
  const { api, clock } = mountedApi();
  api.start();
  const handled = new Deferred<void>();
  const get = await serve((request, response) => {
    response.once('close', () => {
      api.handler(request, response);
      handled.resolve();
    });
    request.socket.destroy();
  });
  await Promise.allSettled([get('/v1/endless'), handled.promise]);
  await api.stop();
  expect(clock.pending).toBe(0);
});
