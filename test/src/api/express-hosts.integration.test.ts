import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { ExpressApp } from '@steppe/agent/di';
import { eventually, MockServer } from '@steppe/testing';
import type { ErrorRequestHandler, Express, RequestHandler } from 'express';
import { ContainerModule } from 'inversify';
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import type { IncomingMessage, RequestListener } from 'node:http';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { WebSocketServer } from 'ws';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';
import {
  ask,
  beforeApi,
  EXPRESSES,
  H2C,
  middleware,
  openReply,
  shakeHands,
  sinks,
  SOCKET,
  testRoutes,
} from './hosted-agent.js';

const [[, express4], [, express5]] = EXPRESSES;
const says =
  (body: string): RequestHandler =>
  (_request, response) =>
    void response.send(body);
const guard: RequestHandler = (request, response, next) => {
  if (request.get('x-guard') === 'refuse') response.status(401).send(`no entry for ${request.ip}`);
  else next(request.get('x-guard') === 'fail' ? new Error('the guard has failed') : undefined);
};
const REFUSE = { 'x-guard': 'refuse' };
const HANDSHAKE = `Host: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${'A'.repeat(22)}==\r\n`;

/** Resolves when the server has closed the connection. */
function exchange(url: string, sent: string): Promise<string> {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  socket.write(sent);
  return text(socket);
}

let plain: TestAgent;
let guarded: TestAgent;
beforeAll(async () => {
  plain = await startServerAgent({ modules: [testRoutes] });
  guarded = await startServerAgent({ modules: [testRoutes, beforeApi(guard)] });
});
afterAll(() => Promise.all([plain.stop(), guarded.stop()]));

const MOUNTS = [
  ['the handler', () => [plain.agent, plain.agent.requestHandler] as const],
  ['the handler and a contribution', () => [guarded.agent, guarded.agent.requestHandler] as const],
  ['the app', () => [plain.agent, plain.agent.app] as const],
] as const;

describe.each(EXPRESSES.flatMap(([name, express]) => MOUNTS.map(([how, mount]) => ({ name, express, how, mount }))))(
  '$name with $how',
  ({ express, mount }) => {
    async function host(app: Express, path = '/cluster'): Promise<MockServer & { readonly api: string }> {
      const [agent, handler] = mount();
      const server = await MockServer.start(app.use(path || '/', handler));
      server.raw.on('upgrade', agent.upgradeHandlerAt(path));
      return Object.assign(server, { api: server.url + path });
    }

    test('a session login guards requests and WebSockets, whose 101 has the headers of middleware', async () => {
      const lines: string[] = [];
      const session = { secret: 'a', resave: false, saveUninitialized: false, rolling: true, cookie: { secure: true } };
      const app = express().set('trust proxy', 1);
      app.use(middleware('pino-http', {}, { write: (line: string) => lines.push(line) }));
      app.use(middleware('helmet'), middleware('compression'), middleware('express-session', session));
      app.use(middleware('express-rate-limit', { limit: 5 }), (request, response, next) => {
        const state = Reflect.get(request, 'session') as { user?: string };
        if (request.path === '/login') response.send((state.user = 'ada'));
        else if (state.user === undefined) response.sendStatus(401);
        else next(void (request.headers['x-nomad-token'] = 'of-ada'));
      });
      const { url, api } = await host(app);
      expect((await ask(`${api}/v1/regions`)).status).toBe(401);
      expect(await shakeHands(api + SOCKET)).toMatchObject({ status: 401, body: 'Unauthorized' });
      const proxied = { 'X-Forwarded-Proto': 'https' };
      const cookies = (await ask(`${url}/login`, { headers: proxied })).headers['set-cookie'];
      const headers = { ...proxied, Cookie: cookies?.[0]?.split(';')[0] ?? '' };
      const added = { 'set-cookie': cookies, 'x-frame-options': 'SAMEORIGIN', 'x-ratelimit-limit': '5' };
      expect(await ask(`${api}/v1/regions`, { headers })).toMatchObject({ body: '["global"]', headers: added });
      const accepted = await shakeHands(`${api}${SOCKET}?ws_handshake=true`, headers, { version: 1 });
      expect(accepted).toMatchObject({ status: 101, body: 'token', headers: added });
      await eventually(() => expect(lines).toHaveLength(5));
      expect((await shakeHands(api + SOCKET, headers)).status).toBe(429);
      const logged = [401, 401, 200, 200, 101, 429].map((statusCode) => ({
        msg: 'request completed',
        res: { statusCode },
      }));
      await eventually(() => expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject(logged));
    });

    test('finished requests have their route, their parameters and the app of the host', async () => {
      const seen: unknown[] = [];
      const app: Express = express().use((request, response, next) => {
        response.on('finish', () => {
          const { path } = request.route as { readonly path: string };
          seen.push([response.statusCode, request.baseUrl + path, request.params, request.app === app]);
        });
        next();
      });
      const { api } = await host(app);
      for (const path of ['/v1/regions', '/v1/job/a%20b', '/ui/jobs']) await ask(api + path);
      await shakeHands(api + SOCKET);
      await shakeHands(api + SOCKET, { Origin: 'http://elsewhere.example' });
      await eventually(() => expect(seen).toHaveLength(5));
      expect(seen).toEqual([
        [200, '/cluster/v1/regions', {}, true],
        [404, '/cluster/v1/job/:id+', { id: 'a b' }, true],
        [200, '/cluster/ui/*', { '*': 'jobs' }, true],
        [101, '/cluster/v1/ext/test/socket/:name', { name: 'a' }, true],
        [403, '/cluster/v1/ext/test/socket/:name', { name: 'a' }, true],
      ]);
    });

    test("the host's parameters stay, and the route is that of the API also after one of the host", async () => {
      const seen: unknown[] = [];
      const audit: RequestHandler = (request, response, next) => {
        response.on('finish', () => {
          const { path, stack } = request.route as { path: string; stack: { name: string }[] };
          seen.push([{ ...request.params }, path, stack[0]?.name]);
        });
        next();
      };
      const app = express().get('/a/:id/v1/regions', guard);
      for (const path of ['/a/:id', '/b/:team']) app.use(path, audit, mount()[1]);
      const { url } = await MockServer.start(app);
      for (const path of ['/a/red/v1/job/blue', '/b/red/v1/job/blue', '/a/red/v1/regions']) await ask(url + path);
      await eventually(() => expect(seen).toHaveLength(3));
      expect(seen).toEqual([
        [{ id: 'red' }, '/v1/job/:id+', 'steppe'],
        [{ team: 'red', id: 'blue' }, '/v1/job/:id+', 'steppe'],
        [{ id: 'red' }, '/v1/regions', 'steppe'],
      ]);
    });

    test.each(['', '/cluster'])('below "%s", the host keeps its pages and its 404', async (path) => {
      const app = express();
      const { api } = await host(app, path);
      app.get(`${path}/own`, says('own'));
      expect((await ask(`${api}/`)).headers.location).toBe(`${path}/ui/`);
      app.get(`${path}/`, says('home')).use(says('not found'));
      const answers = await Promise.all(['/', '/own', '/a//b', '/v1/nothing'].map((each) => ask(api + each)));
      expect(answers.map(({ body }) => body)).toEqual(['home', 'own', 'not found', 'not found']);
      expect(answers.flatMap(({ headers }) => headers.vary ?? [])).toEqual([]);
      expect((await ask(`${api}/v1//jobs`)).headers.location).toBe(`${path}/v1/jobs`);
      expect((await ask(`${api}/ui`)).headers.location).toBe(`${path}/ui/`);
    });

    test('the host keeps its origins, cookies and limits on caching', async () => {
      const app = express().use(middleware('cors', { origin: ['http://a.example'] }), (_request, response, next) => {
        response.set({ 'Cache-Control': 'private', 'Set-Cookie': 'host=1' });
        next();
      });
      const { api } = await host(app);
      const allowed = async (Origin: string): Promise<unknown> =>
        Object.entries((await ask(`${api}/v1/client/stats`, { headers: { Origin } })).headers).filter(([name]) =>
          name.startsWith('access-'),
        );
      expect(await allowed('http://a.example')).toEqual([['access-control-allow-origin', 'http://a.example']]);
      expect(await allowed('http://b.example')).toEqual([]);
      expect((await ask(`${api}/v1/ext/test/headers`)).headers).toMatchObject({
        vary: 'Origin, Accept-Encoding, Accept',
        'set-cookie': ['host=1', 'route=1'],
        'cache-control': 'private',
      });
    });

    test.each(['br', 'gzip;q=1.0'])('streams flow behind compression to callers that accept %s', async (accepted) => {
      const { api } = await host(express().use(middleware('compression')));
      for (const kind of ['stream', 'chunks']) {
        const reply = await openReply(`${api}/v1/ext/test/${kind}`, { headers: { 'Accept-Encoding': accepted } });
        expect(reply.headers['content-encoding']).toBeUndefined();
        expect(String(await once(reply, 'data'))).toBe('first\n');
        reply.destroy();
      }
    });

    test('replies are written in the async context of their request', async () => {
      const context = new AsyncLocalStorage<object>();
      const foreign: string[] = [];
      const app = express().use((request, response, next) => {
        const check = (): unknown => context.getStore() === request || foreign.push(request.url);
        const write = response.write.bind(response);
        response.on('finish', check).write = (chunk: unknown) => Boolean(check()) && write(chunk);
        context.run(request, next);
      });
      const { api } = await host(app);
      const many = (path: string): Promise<unknown> => Promise.all(Array.from({ length: 8 }, () => ask(api + path)));
      const put = (): ReturnType<typeof ask> =>
        ask(`${api}/v1/var/a`, { method: 'PUT' }, `{"Items":{"a":"${api}${sinks.length}"}}`);
      const blocked = many(`/v1/vars?index=${String((await put()).headers['x-nomad-index'])}`);
      for (let round = 0; round < 3; round += 1) await many('/v1/regions');
      const get = 'GET /cluster/v1/regions HTTP/1.1\r\nHost: a\r\n';
      await exchange(api, `${get}\r\n${get}Connection: close\r\n\r\n`);
      const reply = await openReply(`${api}/v1/ext/test/stream`);
      sinks.at(-1)?.write(Buffer.from('from elsewhere'));
      await Promise.all([blocked, put()]);
      expect(foreign).toEqual([]);
      reply.destroy();
    });

    test('offers of HTTP/2 and WebSockets that nobody takes are ordinary requests', async () => {
      const app = express().use(express.json({ limit: '1mb' }));
      app.put('/echo', (request, response) => void response.json(request.body));
      const { url, api, raw } = await host(app);
      raw.on('upgrade', guarded.agent.upgradeHandlerAt('/second', guard));
      const connections: unknown[] = [];
      raw.on('connection', (socket) => connections.push(socket));
      const options = { method: 'PUT', headers: { ...H2C, 'Content-Type': 'application/json' } };
      for (const body of ['[1]', JSON.stringify(['a'.repeat(200_000)])])
        expect((await ask(`${url}/echo`, options, body)).body).toBe(body);
      expect((await ask(`${api}/v1/var/b`, options, '{"Items":{"a":"b"}}')).status).toBe(200);
      expect((await shakeHands(`${url}/nothing`)).status).toBe(404);
      expect((await shakeHands(`${url}/second${SOCKET}`)).body).toBe('hello');
      expect(connections).toHaveLength(new Set(connections).size);
    });
  },
);

describe('upgrades', () => {
  test('pass through contributions, and a refusal closes the connection', async () => {
    const server = await MockServer.start(express5().use(guarded.agent.requestHandler));
    server.raw.on('upgrade', guarded.agent.upgradeHandlerAt());
    for (const { url } of [guarded, server]) {
      expect((await shakeHands(url + SOCKET)).body).toBe('hello');
      expect((await shakeHands(url + SOCKET, { 'x-guard': 'fail' })).status).toBe(500);
      const refused = `GET ${SOCKET} HTTP/1.1\r\n${HANDSHAKE}x-guard: refuse\r\n\r\n`;
      const both = await exchange(url, `GET /v1/jobs HTTP/1.1\r\nHost: a\r\n\r\n${refused}`);
      expect(both.match(/HTTP\/1.1 \d+|no entry/g)).toEqual(['HTTP/1.1 200', 'HTTP/1.1 401', 'no entry']);
      expect(await exchange(url, `GET ${SOCKET} HTTP/1.1\r\n${HANDSHAKE.replace('==', '')}\r\n`)).toMatch(
        /^HTTP\/1.1 400/,
      );
    }
  });

  test("pass the login of the server's listener, whether that app, the agent's or none is named", async () => {
    const app = express5().use('/cluster', guard, plain.agent.requestHandler);
    const wrapped: RequestListener = (request, response) => void app(request, response);
    for (const listener of [app, wrapped]) {
      for (const named of [undefined, plain.agent.app, app]) {
        const { url, raw } = await MockServer.start(listener);
        raw.on('upgrade', plain.agent.upgradeHandlerAt('/cluster', named));
        const answers = [{}, REFUSE].map((headers) => shakeHands(`${url}/cluster${SOCKET}`, headers));
        expect((await Promise.all(answers)).map(({ status }) => status)).toEqual([101, 401]);
      }
    }
  });

  test('can have a middleware of their own', async () => {
    const { url, raw } = await MockServer.start();
    raw.on('upgrade', plain.agent.upgradeHandlerAt('/cluster/', guard));
    const answers = ['pass', 'refuse', 'fail'].map((each) =>
      shakeHands(`${url}/cluster${SOCKET}`, { 'x-guard': each }),
    );
    expect((await Promise.all(answers)).map(({ status }) => status)).toEqual([101, 401, 500]);
  });

  const mounted = (): Express => express5().use('/cluster', plain.agent.requestHandler);
  test.each<[string, () => RequestListener | undefined]>([
    ['no listener', () => undefined],
    ["the agent's handler", () => plain.agent.requestHandlerAt('/cluster')],
    ['an app with a login for requests', () => express4().use(says('log in'), mounted().router)],
    ['such an app that mounts agent.app', () => express5().use(says('log in')).use('/cluster', plain.agent.app)],
    ['an app with other routes', () => express4().get('/own', says('own'))],
    ['a function', () => (request, response) => void mounted()(request, response)],
  ])('can have an app or router that only guards, on a server with %s', async (_, listener) => {
    for (const guarding of [express4().use(guard), express5.Router().use(guard)]) {
      const { url, raw } = await MockServer.start(listener());
      raw.on('upgrade', plain.agent.upgradeHandlerAt('/cluster', guarding));
      const answers = await Promise.all([{}, REFUSE].map((headers) => shakeHands(`${url}/cluster${SOCKET}`, headers)));
      expect(answers.map(({ status }) => status)).toEqual([101, 401]);
    }
  });

  test('do not skip the condition of a router that is passed in place of its app', async () => {
    const staff = express5
      .Router()
      .use((request, _response, next) => next(request.get('x-staff') ? undefined : 'router'));
    const { url, raw } = await MockServer.start(express5().use('/cluster', staff.use(plain.agent.requestHandler)));
    raw.on('upgrade', plain.agent.upgradeHandlerAt('/cluster', staff));
    expect((await shakeHands(`${url}/cluster${SOCKET}`)).status).toBe(404);
    expect((await shakeHands(`${url}/cluster${SOCKET}`, { 'x-staff': '1' })).status).toBe(101);
  });

  test('pass what is above an inner app that is passed, and that app once', async () => {
    for (const express of [express4, express5] as const) {
      const passes: string[] = [];
      const count: RequestHandler = (request, _response, next) => next(void passes.push(request.url));
      const inner = express().use(count).use('/cluster', plain.agent.requestHandler);
      const router = express.Router().use(count).use('/cluster', plain.agent.requestHandler);
      const indirect = express().use(count).use('/cluster', express().use(plain.agent.requestHandler));
      const hosts = [
        [express().use(guard).use(indirect), indirect],
        [express().use(guard).use(inner), inner],
        [express().use(guard).use(router), router],
        [express().use(guard, (request, response, next) => void inner(request, response, next)), inner],
        [express().use(guard).use('/cluster', plain.agent.requestHandler), inner],
      ] as const;
      for (const [outer, passed] of hosts) {
        const { url, raw } = await MockServer.start(outer);
        raw.on('upgrade', plain.agent.upgradeHandlerAt('/cluster', passed));
        const answers = await Promise.all(
          [{}, REFUSE].map((headers) => shakeHands(`${url}/cluster${SOCKET}`, headers)),
        );
        expect([answers.map(({ status }) => status), passes.splice(0).length]).toEqual([[101, 401], 1]);
      }
    }
  });

  test("get a 404 and a warning if the server's app has no agent", async () => {
    const app = express5().use(guard);
    const { url, raw } = await MockServer.start(app);
    raw.on('upgrade', plain.agent.upgradeHandlerAt());
    expect((await shakeHands(url + SOCKET)).status).toBe(404);
    await eventually(() => expect(plain.log.join('')).toContain('did not pass it to the agent'));
  });

  test.each<[string, (request: IncomingMessage) => unknown]>([
    ['the request', (request) => Object.assign(request, { url: SOCKET })],
    ['a copy', ({ method, headers, socket }) => ({ method, headers, socket, url: SOCKET })],
    ['an heir', (request) => Object.create(request, { url: { value: SOCKET } })],
  ])('can be passed as %s with another URL', async (_, change) => {
    const { url, raw } = await MockServer.start();
    const requests: IncomingMessage[] = [];
    raw.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      plain.agent.upgradeHandlerAt()(change(request) as IncomingMessage, socket, head);
      requests.push(Object.assign(request, { url: '/alias' }));
    });
    expect((await shakeHands(`${url}/alias`)).body).toBe('hello');
    expect(requests[0]?.url).toBe('/alias');
  });

  test("of the host's own pages pass a proxy that it trusts", async () => {
    const app = mounted();
    const { url, raw } = await MockServer.start(app);
    raw.on('upgrade', plain.agent.upgradeHandlerAt('/cluster', app));
    const from = async (Origin: string): Promise<unknown> =>
      (await shakeHands(`${url}/cluster${SOCKET}`, { Origin, 'X-Forwarded-Host': 'shop.test' })).status;
    expect(await from('http://shop.test')).toBe(403);
    app.set('trust proxy', 'loopback');
    expect([await from('http://shop.test'), await from('http://shop.test:81')]).toEqual([101, 403]);
  });

  test.each(['end', 'resetAndDestroy'] as const)(
    'close if the caller leaves with %s while middleware waits',
    async (leave) => {
      const { port, raw } = await MockServer.start();
      const caller = connect(port, '127.0.0.1');
      caller.write(`GET ${SOCKET} HTTP/1.1\r\n${HANDSHAKE}\r\n`);
      const next = await new Promise<() => void>((resolve) => {
        const waits: RequestHandler = (_request, response, proceed) => {
          response.on('close', () => resolve(proceed));
          caller[leave]();
        };
        raw.on('upgrade', plain.agent.upgradeHandlerAt('', waits));
      });
      expect(next).not.toThrow();
    },
  );

  test.each(['on', 'prependListener'] as const)('are shared with a listener that is added with %s', async (add) => {
    const app = express5().get('/own', says('own'));
    const { url, raw } = await MockServer.start(app);
    const chat = new WebSocketServer({ noServer: true });
    raw.on('upgrade', plain.agent.upgradeHandlerAt('', app));
    raw[add]('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      if (request.url === '/chat')
        setImmediate(() => chat.handleUpgrade(request, socket, head, (client) => client.send('chat')));
      if (request.url?.endsWith('?mine') === true) socket.write('HTTP/1.1 418 Mine\r\nContent-Length: 0\r\n\r\n');
    });
    expect((await shakeHands(`${url}/chat`)).body).toBe('chat');
    expect((await shakeHands(url + SOCKET)).body).toBe('hello');
    for (const headers of [{}, H2C, H2C]) expect((await ask(`${url}/own`, { headers })).body).toBe('own');
    expect((await shakeHands(`${url}${SOCKET}?mine`)).status).toBe(418);
    expect(plain.log.join('')).toContain('noServer');
  });

  test('with more headers than the server keeps are not parsed again', async () => {
    const { url, raw } = await MockServer.start(express5());
    raw.on('upgrade', plain.agent.upgradeHandlerAt()).maxHeadersCount = 4;
    // Newer versions of Node.js refuse them first.
    expect(await exchange(url, `GET / HTTP/1.1\r\n${HANDSHAKE}Connection: close\r\n\r\n`)).toMatch(/^$|^HTTP\/1.1 431/);
  });
});

test("contributions trust the host's proxy, but not on the agent's own port", async () => {
  const { url } = await MockServer.start(express5().set('trust proxy', 1).use(guarded.agent.requestHandler));
  const headers = { ...REFUSE, 'X-Forwarded-For': '192.0.2.1' };
  expect((await ask(`${url}/v1/jobs`, { headers })).body).toBe('no entry for 192.0.2.1');
  expect((await ask(`${guarded.url}/v1/jobs`, { headers })).body).toBe('no entry for 127.0.0.1');
});

test('the host gets a request back without what it has lent', async () => {
  const app = express5().set('trust proxy', 1).use(guarded.agent.requestHandler);
  const showsIp: RequestHandler = (request, response) => void response.send(request.ip);
  const { url } = await MockServer.start(app.use(express5().set('trust proxy', false).use(showsIp)));
  const { body } = await ask(`${url}/own`, { headers: { 'X-Forwarded-For': '192.0.2.1' } });
  expect(body).toBe('127.0.0.1');
});

test('an app that replaces that of the agent keeps its spies, and its listeners see it at the end', async () => {
  const apps: unknown[] = [];
  const notes: RequestHandler = (request, response, next) => {
    response.on('finish', () => apps.push(request.app));
    next();
  };
  const own = express5().use(notes) as Express & { handle(): void };
  Object.assign(own.router, { strict: true });
  jest.spyOn(own, 'handle');
  const replaced = new ContainerModule(({ rebind }) => void rebind(ExpressApp).toConstantValue(own));
  const started = await startServerAgent({ modules: [replaced] });
  const host = express5().use(notes, started.agent.requestHandler);
  const use = jest.spyOn(express5.Router.prototype as Express, 'use');
  own.use('/own', guard);
  expect(use).toHaveBeenCalledTimes(1);
  use.mockRestore();
  await ask(`${(await MockServer.start(host)).url}/v1/regions`);
  await started.stop();
  expect(apps.map((app) => [host, own].indexOf(app as Express))).toEqual([0, 1]);
  expect(Reflect.get(own, 'handle')).toHaveBeenCalled();
  expect(own.router).toHaveProperty('strict', true);
});

test('an app of Express 4 can replace that of the agent', async () => {
  const replaced = new ContainerModule(({ rebind }) => void rebind(ExpressApp).toConstantValue(express4()));
  const started = await startServerAgent({ modules: [replaced, testRoutes, beforeApi(guard)] });
  const answers = await Promise.all([{}, REFUSE].map((headers) => shakeHands(started.url + SOCKET, headers)));
  await started.stop();
  expect(answers.map(({ status }) => status)).toEqual([101, 401]);
});

describe('agent.app', () => {
  const onError: ErrorRequestHandler = (error, _request, _response, next) => next(error);
  test.each<[warnings: number, what: string, add: (app: Express) => unknown]>([
    [1, 'middleware', (app) => app.use(guard)],
    [1, 'middleware for one job', (app) => app.use('/v1/job/payroll', guard)],
    [1, 'a route for all paths', (app) => app.all('/v1/*rest', guard)],
    [1, 'a router with a route of the API', (app) => app.use('/v1', express5.Router().get('/jobs', guard))],
    [0, 'a router with other routes', (app) => app.use(express5.Router().get('/hello', guard))],
    [0, 'middleware for other paths', (app) => app.use('/hello', guard)],
    [0, 'an error handler', (app) => app.use(onError)],
  ])('logs %i warnings about %s, which stays behind the API', async (warnings, _, add) => {
    const before = plain.log.length;
    add(plain.agent.app);
    expect((await plain.request('/v1/jobs', { headers: REFUSE })).status).toBe(200);
    expect((await plain.request('/nothing')).status).toBe(404);
    expect(plain.log.slice(before).filter((line) => line.includes('ExpressContribution'))).toHaveLength(warnings);
  });

  test('heeds its settings', async () => {
    plain.agent.app.enable('x-powered-by').enable('strict routing').get('/strict', says('strict'));
    expect((await plain.request('/v1/regions')).headers.get('x-powered-by')).toBe('Express');
    expect((await plain.request('/strict/')).status).toBe(404);
  });
});

test('a token that a login adds does not count for a foreign or rebound page', async () => {
  const secured = await startServerAgent({ settings: { acl: { enabled: true } } });
  const login: RequestHandler = (request, _response, next) => {
    request.headers['x-nomad-token'] = '00000000-0000-4000-8000-000000000000';
    next();
  };
  const app = express5().use(middleware('cors', { origin: ['http://a.example'] }), login, secured.agent.requestHandler);
  const { url } = await MockServer.start(app);
  const write = async (headers: Record<string, string>) =>
    (await fetch(`${url}/v1/jobs`, { method: 'POST', headers })).text();
  const foreign = { Origin: 'http://b.example' };
  expect(await write(foreign)).toMatch(/origin/);
  expect(await write({ ...foreign, Authorization: 'Basic YTpi' })).toMatch(/origin/);
  for (const headers of [{ Origin: url }, { Origin: 'http://a.example' }, { ...foreign, Authorization: 'Bearer a' }])
    expect(await write(headers)).not.toMatch(/origin/);
  const refusal = async (method: string, headers: Record<string, string>): Promise<unknown> =>
    /^(HOST|ORIGIN)_|$/.exec(String((await ask(`${url}/v1/jobs`, { method, headers })).headers['x-steppe-error']))?.[1];
  const named = { Host: `admin.shop.test:${new URL(url).port}`, 'User-Agent': 'Mozilla/5.0', Cookie: 'a=1' };
  const proxied = { Origin: 'http://shop.test:81', 'X-Forwarded-Host': 'shop.test', 'X-Forwarded-Port': '81' };
  expect(await refusal('GET', { ...named, 'Sec-Fetch-Site': 'same-origin' })).toBeUndefined();
  expect(await refusal('POST', { ...foreign, 'Sec-Fetch-Site': 'same-site' })).toBe('ORIGIN');
  expect(await refusal('POST', proxied)).toBe('ORIGIN');
  app.set('trust proxy', 'loopback');
  expect(await refusal('POST', proxied)).toBeUndefined();
  expect(await refusal('POST', { ...proxied, Origin: 'http://shop.test:82' })).toBe('ORIGIN');
  expect(await refusal('GET', { ...named, 'X-Forwarded-Host': 'localhost' })).toBe('HOST');
  await secured.stop();
});
