import { afterEach, describe, expect, test } from '@jest/globals';
import { nodeHost, type Agent } from '@steppe/agent';
import { defaultAgentConfig, resolveAddresses, withSettings, type Layer } from '@steppe/config';
import { ExpressContribution } from '@steppe/agent/di';
import { createServerAgent } from '@steppe/server';
import { eventually, MockServer } from '@steppe/testing';
import express from 'express';
import { ContainerModule } from 'inversify';
import { get, type RequestListener } from 'node:http';
import { expressApp } from './mount-in-express.js';
import { fastifyApp } from './mount-in-fastify.js';

/** Runs after each test, in reverse order. */
const cleanUp: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of cleanUp.splice(0).toReversed()) await step();
});

/** An agent without HTTP addresses of its own. */
function agentWith(settings: Layer = {}, ...modules: readonly ContainerModule[]): Agent {
  const server: Layer = { bindAddr: '127.0.0.1', server: { enabled: true, bootstrapExpect: 1 } };
  const merged = [server, settings].reduce(withSettings, { ...defaultAgentConfig(), devMode: true });
  const config = resolveAddresses({ ...merged, ports: { http: 0, rpc: 0, serf: 0 } }, () => []);
  const host = { ...nodeHost(process, () => Promise.resolve(config)), writeLog: () => undefined };
  const agent = createServerAgent({ config, host, modules, httpListener: false });
  cleanUp.push(() => agent.stop());
  return agent;
}

async function listen(listener: RequestListener): Promise<string> {
  const server = await MockServer.start(listener);
  cleanUp.push(() => server.close());
  return server.url;
}

async function serveWithFastify(agent: Agent): Promise<string> {
  const app = fastifyApp(agent);
  cleanUp.push(() => {
    const closed = app.close();
    // `fetch` opens a spare connection after it has aborted a request.
    app.server.closeAllConnections();
    return closed;
  });
  return app.listen({ host: '127.0.0.1', port: 0 });
}

const putJson = (body: unknown): RequestInit => ({
  method: 'PUT',
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify(body),
});
const JOB = { ID: 'sum', Type: 'batch', TaskGroups: [{ Name: 'all', Tasks: [{ Name: 'main', Driver: 'node' }] }] };

describe.each([
  ['Express', (agent: Agent) => listen(expressApp(agent))],
  ['Fastify', serveWithFastify],
])('an agent in an application with %s', (_, serve) => {
  test('answers below its path, beside the routes of the application', async () => {
    const agent = agentWith();
    const url = await serve(agent);
    const early = await fetch(`${url}/cluster/v1/agent/self`);
    expect([early.status, await early.text()]).toEqual([503, 'the agent has not started yet']);
    await agent.start();
    expect(agent.httpAddresses).toEqual([]);
    const self = await fetch(`${url}/cluster/v1/agent/self?pretty`);
    expect([self.status, self.headers.get('content-encoding')]).toEqual([200, 'gzip']);
    expect(await self.json()).toHaveProperty('config');
    const order = await fetch(`${url}/orders`, { ...putJson({ pears: 3 }), method: 'POST' });
    expect(await order.json()).toEqual({ received: { pears: 3 } });
    const ui = await fetch(`${url}/cluster/`, { redirect: 'manual' });
    expect(ui.headers.get('location')).toBe('/cluster/ui/');
    expect((await fetch(`${url}/cluster/v1/unknown`)).status).toBe(404);
    await agent.stop();
    const late = await fetch(`${url}/cluster/v1/agent/self`);
    expect([late.status, await late.text()]).toEqual([503, 'the agent has stopped']);
  });

  test('takes request bodies, also large ones, and answers blocking queries', async () => {
    const agent = agentWith();
    const url = await serve(agent);
    await agent.start();
    const next = fetch(`${url}/cluster/v1/jobs?wait=30s&index=1`);
    const put = await fetch(
      `${url}/cluster/v1/jobs`,
      putJson({ Job: { ...JOB, Meta: { text: 'x'.repeat(500_000) } } }),
    );
    expect([put.status, await put.text()]).toEqual([200, expect.stringContaining('EvalID')]);
    expect(await (await next).json()).toMatchObject([{ ID: 'sum' }]);
  });

  test('streams its log until the caller disconnects or the agent stops', async () => {
    const agent = agentWith({ logStream: { maxTotal: 1 } });
    const url = await serve(agent);
    await agent.start();
    const open = (signal?: AbortSignal) =>
      fetch(`${url}/cluster/v1/agent/monitor?log_level=trace&plain=true`, signal === undefined ? {} : { signal });
    const leave = new AbortController();
    const first = await open(leave.signal);
    expect(first.status).toBe(200);
    expect((await open()).status).toBe(429);
    leave.abort();
    const second = await eventually(async () => {
      const reply = await open();
      expect(reply.status).toBe(200);
      return reply;
    });
    agent.reportUncaught(new Error('out of luck'), 'uncaughtException');
    let text = '';
    for await (const chunk of second.body ?? []) {
      text += new TextDecoder().decode(chunk);
      if (text.includes('out of luck')) await agent.stop();
    }
    expect(text).toContain('out of luck');
  });

  test('checks permissions', async () => {
    const agent = agentWith({ acl: { enabled: true } });
    const url = await serve(agent);
    await agent.start();
    const reply = await fetch(`${url}/cluster/v1/agent/members`);
    expect([reply.status, await reply.text()]).toEqual([403, 'Permission denied']);
  });
});

test('an agent at the root of an application leaves it the other paths', async () => {
  const agent = agentWith();
  const app = express();
  app.use(agent.requestHandler);
  app.get('/orders', (_request, response) => void response.json([]));
  const url = await listen(app);
  expect(await (await fetch(`${url}/orders`)).json()).toEqual([]);
  expect((await fetch(`${url}/v1/agent/health`)).status).toBe(503);
  await agent.start();
  expect(await (await fetch(`${url}/orders`)).json()).toEqual([]);
  expect((await fetch(`${url}/v1/agent/health`)).status).toBe(200);
});

test.each([-1, 0])('routes that modules add to Express with order %i work in an application, too', async (order) => {
  const module = new ContainerModule(({ bind }) => {
    const mount = (app: express.Express) => void app.get('/acme', (_request, response) => void response.send('acme'));
    bind(ExpressContribution).toConstantValue({ order, mount });
  });
  const agent = agentWith({}, module);
  await agent.start();
  const app = express();
  app.use((_request, response, next) => {
    response.vary('Origin');
    next();
  });
  app.use('/cluster', agent.requestHandler);
  app.get('/cluster/orders', (request, response) => void response.json([request.baseUrl, request.app === app]));
  const url = `${await listen(app)}/cluster`;
  expect(await (await fetch(`${url}/acme`)).text()).toBe('acme');
  expect(await (await fetch(`${url}/orders`)).json()).toEqual(['', true]);
  const { status, headers } = await fetch(`${url}/v1/agent/health`);
  expect([status, headers.get('vary')]).toEqual([200, 'Origin, Accept-Encoding']);
});

test('an agent behind body parsers gets JSON, and names the problem with other bodies', async () => {
  const agent = agentWith();
  await agent.start();
  const app = express();
  app.use(express.json(), express.urlencoded());
  app.use('/cluster', agent.requestHandler);
  const url = `${await listen(app)}/cluster/v1/jobs`;
  const parsed = await fetch(url, putJson({ Job: JOB }));
  expect([parsed.status, await parsed.text()]).toEqual([200, expect.stringContaining('EvalID')]);
  const form = await fetch(url, { method: 'PUT', body: new URLSearchParams({ Job: 'x' }) });
  expect([form.status, await form.text()]).toEqual([
    500,
    'the application has already read the request body: its body parsers must come after the agent',
  ]);
});

test("a WebSocket passes Fastify's hooks", async () => {
  const agent = agentWith();
  const app = fastifyApp(agent).addHook('onRequest', async ({ headers }, reply) => {
    if (headers['x-staff'] !== 'yes') await reply.code(401).send();
  });
  app.server.on('upgrade', agent.upgradeHandlerAt('/cluster'));
  cleanUp.push(() => app.close());
  const url = `${await app.listen({ host: '127.0.0.1', port: 0 })}/cluster/v1/client/allocation/${crypto.randomUUID()}/exec?task=a&command=["true"]`;
  await agent.start();
  const handshake = {
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Key': btoa('sixteen bytes ..'),
  };
  const statusFor = (staff: string): Promise<unknown> =>
    new Promise((resolve) => {
      get(url, { headers: { ...handshake, 'x-staff': staff } }, ({ statusCode }) => resolve(statusCode)).on(
        'upgrade',
        ({ statusCode }, socket) => {
          socket.destroy();
          resolve(statusCode);
        },
      );
    });
  expect([await statusFor('no'), await statusFor('yes')]).toEqual([401, 101]);
});
