import { afterEach, expect, jest, test } from '@jest/globals';
import { NodeTransport } from '@steppe/api/node/internal';
import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';
import { agentNames, type AgentRole } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { SystemClock } from '@steppe/runtime';
import { savedConnection } from '@steppe/setup';
import { importConnection } from '@steppe/setup/internal';
import { createTempDirectory, MockServer } from '@steppe/testing';
import { copyFileSync, readFileSync } from 'node:fs';
import { createCommandClient } from '../shared/command.js';
import { devWarning } from './dev-warning.js';

const lifetime = { nowMs: new SystemClock().now(), lifetimeMs: 3_600_000 };
const ca = await createCa({ name: 'test', ...lifetime });
const CREDENTIALS = { ca: ca.certificate, tlsServerName: 'server.global.nomad', token: 'secret' };

async function identityOf(role: AgentRole) {
  const key = createKey();
  const order = { request: await createCertificateRequest(key), ...agentNames(role, 'global', []), ...lifetime };
  return { key, cert: await issueCertificate(order, ca) };
}

/** Records all requests but probes. One that `crashes` does so after it has received the first. */
async function startAgent(role: AgentRole, { crashes = false, peers = '' } = {}) {
  const requests: unknown[] = [];
  const server: MockServer = await MockServer.start(
    (request, response) => {
      const isProbe = request.url === '/v1/status/leader?stale';
      if (!isProbe) requests.push(request.method);
      if (crashes && !isProbe) void server.close();
      else response.setHeader('X-Steppe-Servers', `${server.url} ${peers}`).end('"leader"');
    },
    { tls: await identityOf(role) },
  );
  return { url: server.url, requests };
}

function connect(address: string) {
  const environment = { XDG_CONFIG_HOME: createTempDirectory() };
  importConnection({ ...CREDENTIALS, address }, environment);
  return { environment, client: createCommandClient({ flags: {}, io: { environment } }) };
}

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

const stopTimers = () =>
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'clearImmediate', 'queueMicrotask'] });

test('the time in which a slow machine prepares a request does not count against the server', async () => {
  const { url, requests } = await startAgent('server');
  stopTimers();
  jest.spyOn(NodeTransport.prototype, 'send').mockImplementationOnce(async function (this: NodeTransport, request) {
    await Promise.resolve();
    jest.advanceTimersByTime(60_000);
    return this.send(request);
  });
  await connect(url).client.get('/v1/jobs');
  expect(requests).toEqual(['GET']);
});

test('a command gives up on a server that stays silent', async () => {
  const { url } = await MockServer.start(() => jest.advanceTimersByTime(5_000), { tls: await identityOf('server') });
  stopTimers();
  await expect(connect(url).client.get('/v1/jobs')).rejects.toThrow('does not answer within 5s');
});

test('a read continues at another server, which replaces one that has left', async () => {
  const second = await startAgent('server');
  const { client, environment } = connect((await startAgent('server', { crashes: true, peers: second.url })).url);
  await client.get('/v1/jobs');
  expect(second.requests).toEqual(['GET']);
  expect(savedConnection(environment)).toMatchObject({ address: second.url, servers: [second.url], token: 'secret' });
});

test('behind NAT, commands fail over to an outer address, and then stay with that kind', async () => {
  // Nothing listens at the inner addresses.
  const inner = ['https://127.0.0.1:1', 'https://127.0.0.1:2'] as const;
  const outer = new Map<string, string>();
  const startServer = async (address: string): Promise<MockServer> => {
    const server = await MockServer.start(
      (_, response) =>
        response
          .setHeader('X-Steppe-Servers', [...outer.keys()].join(' '))
          .setHeader('X-Steppe-Outer-Servers', Array.from(outer, (pair) => pair.join('=')).join(' '))
          .end('"leader"'),
      { tls: await identityOf('server') },
    );
    outer.set(address, server.url);
    return server;
  };
  const [first, second] = [await startServer(inner[0]), await startServer(inner[1])];
  const { client, environment } = connect(first.url);
  await client.get('/v1/jobs');
  const saved = savedConnection(environment);
  expect(saved).toMatchObject({ address: first.url, servers: inner, outerServers: Object.fromEntries(outer) });

  // An export from a server names an inner address.
  const io = {
    environment: { STEPPE_CONNECTION: JSON.stringify({ ...saved, ...CREDENTIALS, address: inner[0] }) },
    writeError: jest.fn(),
  };
  await createCommandClient({ flags: {}, io }).get('/v1/jobs');
  expect(io.writeError).not.toHaveBeenCalled();

  await first.close();
  outer.delete(inner[0]);
  await createCommandClient({ flags: {}, io: { environment } }).get('/v1/jobs');
  expect(savedConnection(environment)).toMatchObject({ address: second.url, servers: [inner[1]] });
});

test('a write that may have been applied is not repeated', async () => {
  const second = await startAgent('server');
  const { client } = connect((await startAgent('server', { crashes: true, peers: second.url })).url);
  await expect(client.put('/v1/system/gc')).rejects.toMatchObject({ advice: expect.stringContaining('not repeated') });
  expect(second.requests).toEqual([]);
});

test('a client agent at the former address of a server gets no request', async () => {
  const other = await startAgent('client');
  const { client } = connect((await startAgent('server', { crashes: true, peers: other.url })).url);
  await expect(client.get('/v1/jobs')).rejects.toMatchObject({ advice: expect.stringContaining('connection.json') });
  expect(other.requests).toEqual([]);
});

test('an import keeps the previous connection with its CA, once', () => {
  const { environment } = connect('https://127.0.0.1:1');
  const next = { ...CREDENTIALS, address: 'https://127.0.0.1:2', ca: 'other' };
  const { file, backup = '' } = importConnection(next, environment);
  expect(importConnection(next, environment)).toEqual({ file });
  copyFileSync(backup, file);
  expect(readFileSync(savedConnection(environment)?.caCert ?? '', 'utf8')).toBe(ca.certificate);
});

test('a development agent warns unless commands reach it', () => {
  const { environment } = connect('https://127.0.0.1:1');
  const config = {
    devMode: true,
    advertise: { http: '127.0.0.1:4646' },
    ports: { http: 4646 },
    tls: { http: false },
  } as AgentConfig;
  expect(devWarning(config, environment)).toMatch(/connection\.json.*export NOMAD_ADDR=http:\/\/127.0.0.1:4646$/);
  expect(devWarning(config, { ...environment, NOMAD_ADDR: 'http://localhost:4646/' })).toBeUndefined();
  expect(devWarning(config, {})).toBeUndefined();
});
