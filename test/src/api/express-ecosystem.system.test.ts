// @needs registry
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { INSTALL_TIMEOUT_MS, Project } from '../install/project.js';

/** Installed here, because they are too large for every checkout. */
const PACKAGES = {
  '@opentelemetry/api': '1.9.1',
  '@opentelemetry/instrumentation-express': '0.71.1',
  '@opentelemetry/instrumentation-http': '0.223.3',
  '@opentelemetry/sdk-trace-node': '2.12.2',
};
const projects = {
  4: new Project({ dependencies: { ...PACKAGES, express: '4.22.3' } }),
  5: new Project({
    dependencies: {
      ...PACKAGES,
      '@nestjs/core': '11.2.16',
      '@nestjs/platform-express': '11.2.16',
      express: '5.3.0',
      'socket.io': '4.8.4',
      ws: '8.23.4',
    },
  }),
};
const INSTALL = ['install', '--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
beforeAll(() => Promise.all(Object.values(projects).map((each) => each.run('npm', ...INSTALL))), INSTALL_TIMEOUT_MS);
afterAll(() => Promise.all(Object.values(projects).map((each) => each.delete())));

const PRELUDE = `
import { once } from 'node:events';
import { createRequire } from 'node:module';
const require = createRequire(import.meta.url);
async function startAgent() {
  const steppe = await import('${new URL('../../../apps/server/dist/bundle/index.mjs', import.meta.url).href}');
  const settings = { bindAddr: '127.0.0.1', logLevel: 'off', server: { enabled: true, bootstrapExpect: 1 } };
  const base = { ...steppe.withSettings(steppe.defaultAgentConfig(), settings), devMode: true, ports: { http: 0, rpc: 0, serf: 0 } };
  const agent = steppe.createServerAgent({ config: steppe.resolveAddresses(base, () => []) });
  await agent.start();
  return agent;
}
const urlOf = ({ port }) => 'http://127.0.0.1:' + port;
const listen = async (server) => (await once(server.listen(0, '127.0.0.1'), 'listening'), urlOf(server.address()));
const shakeHands = (url, headers) => new Promise((resolve) => new (require('ws'))(url, { headers })
  .on('open', () => resolve(101)).on('unexpected-response', (_, reply) => resolve(reply.statusCode)));
const EXEC = '/cluster/v1/client/allocation/a/exec';
`;

/** @returns the lines that the program prints */
async function run(version: 4 | 5, program: string): Promise<readonly string[]> {
  projects[version].write('main.mjs', `${PRELUDE}${program}\nawait agent.stop();\nprocess.exit(0);`);
  return (await projects[version].run(process.execPath, 'main.mjs')).trim().split('\n');
}

const TRACED = `
const { NodeTracerProvider } = require('@opentelemetry/sdk-trace-node');
let onSpan;
const onEnd = (span) => span.kind === require('@opentelemetry/api').SpanKind.SERVER && onSpan(span);
new NodeTracerProvider({ spanProcessors: [{ onStart() {}, onEnd }] }).register();
new (require('@opentelemetry/instrumentation-http').HttpInstrumentation)();
new (require('@opentelemetry/instrumentation-express').ExpressInstrumentation)();
const express = require('express');
const agent = await startAgent();
const ok = (_, response) => response.end();
agent.app.get('/hello/:name', ok).get('/fails/:id', (_, __, next) => next(new Error('no')));
agent.app.use('/shops/:shop', express.Router().get('/items/:item', ok));
const app = express().use('/cluster', agent.requestHandler).use('/tenants/:tenant', agent.requestHandler).use('/app', agent.app);
app.use(agent.requestHandlerAt('/at')).get('/cluster/own/:id', ok).use((_error, _, response, __) => response.end());
const host = await listen(require('http').createServer(app));
async function trace(url) {
  const [span] = await Promise.all([new Promise((resolve) => (onSpan = resolve)), fetch(url).then((reply) => reply.text())]);
  console.log(span.name, span.attributes['http.route']);
}
for (const base of [urlOf(agent.httpAddresses[0]), ...['/cluster', '/tenants/a', '/app', '/at'].map((path) => host + path)])
  for (const path of ['/v1/regions', '/v1/job/a', '/ui/jobs', '/hello/a', '/fails/1', '/shops/a/items/1']) await trace(base + path);
await trace(host + '/cluster/own/1');
`;

test.each([4, 5] as const)(
  'the spans of OpenTelemetry have the patterns of routes, with Express %i',
  async (version) => {
    const paths = ['/v1/regions', '/v1/job/:id+', '/ui/*', '/hello/:name', '/fails/:id', '/shops/:shop/items/:item'];
    const routes = ['', '/cluster', '/tenants/:tenant', '/app', '/at'].flatMap((base) =>
      paths.map((path) => base + path),
    );
    expect(await run(version, TRACED)).toEqual([...routes, '/cluster/own/:id'].map((route) => `GET ${route} ${route}`));
  },
);

const NEST = `
const { Controller, Get, Module } = require('@nestjs/common');
class Orders { list() { return ['pears']; } }
Get()(Orders.prototype, 'list', Object.getOwnPropertyDescriptor(Orders.prototype, 'list'));
Controller('orders')(Orders);
class Shop {}
Module({ controllers: [Orders] })(Shop);
const agent = await startAgent();
const app = await require('@nestjs/core').NestFactory.create(Shop, { logger: false, rawBody: true });
app.useBodyParser('urlencoded');
app.use((request, response, next) => (request.headers.refuse ? response.sendStatus(401) : next()));
app.use('/cluster', agent.requestHandler);
app.getHttpServer().on('upgrade', agent.upgradeHandlerAt('/cluster'));
await app.listen(0, '127.0.0.1');
const url = await app.getUrl();
for (const path of ['/orders', '/cluster/v1/regions', '/cluster/nothing']) console.log(await (await fetch(url + path)).text());
const likeCurl = { method: 'PUT', headers: { 'Content-Type': 'application/x-www-form-urlencoded' }, body: '{"Items":{"a":"b"}}' };
console.log((await fetch(url + '/cluster/v1/var/a', likeCurl)).status);
console.log(await shakeHands(url + EXEC), await shakeHands(url + EXEC, { refuse: 'yes' }));
`;

test('NestJS can mount an agent', async () => {
  const notFound = expect.stringContaining('"Cannot GET /cluster/nothing"');
  expect(await run(5, NEST)).toEqual(['["pears"]', '["global"]', notFound, '200', '101 401']);
});

const SOCKET_IO = `
const agent = await startAgent();
for (const add of ['on', 'prependListener']) {
  const app = require('express')().use('/cluster', agent.requestHandler);
  const server = require('http').createServer(app);
  new (require('socket.io').Server)(server);
  const url = await listen(server[add]('upgrade', agent.upgradeHandlerAt('/cluster', app)));
  const offer = require('http').get(url + '/cluster/v1/regions', { headers: { Connection: 'Upgrade', Upgrade: 'h2c' } });
  const [{ statusCode }] = await once(offer, 'response');
  console.log(statusCode, await shakeHands(url + EXEC), await shakeHands(url + '/socket.io/?EIO=4&transport=websocket'));
}
`;

test('Socket.IO shares a server with an agent, in either order', async () => {
  expect(await run(5, SOCKET_IO)).toEqual(['200 101 101', '200 101 101']);
});
