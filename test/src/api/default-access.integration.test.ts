import { afterEach, describe, expect, test } from '@jest/globals';
import { StatusPing } from '@steppe/agent-core/internal';
import { Http2RpcClient, type RpcSecurity } from '@steppe/rpc';
import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { eventually } from '@steppe/testing';
import express from 'express';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { WebSocket } from 'ws';
import { tlsFixture } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { embedAgent, embedWorker, SERVER_ROLE, type ConfiguredAgent } from '../kit/configured-agent.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const ACL = 'acl { enabled = true }';
const TLS = `tls {
  rpc = true ca_file = "${tlsFixture('ca')}"
  cert_file = "${tlsFixture('server-global')}" key_file = "${tlsFixture('server-global-key')}"
}`;

/** Unlike `embedServer`, this changes no default. Each text is a file. */
async function startServer(texts: readonly string[], host?: string): Promise<ConfiguredAgent> {
  const server = await embedAgent(cluster, [SERVER_ROLE, ...texts], host === undefined ? {} : { host });
  await eventually(async () => expect(await server.json('/v1/status/leader')).toContain(server.host));
  return server;
}

/** Serves the API on connections that seem to come from another host. @returns their host and port */
async function serveOtherHost({ agent }: ConfiguredAgent): Promise<string> {
  const app = express().use(agent.requestHandler);
  const server = app
    .listen(0, '127.0.0.1')
    .on('connection', (socket) => Object.defineProperty(socket, 'remoteAddress', { value: '192.0.2.9' }))
    .on('upgrade', agent.upgradeHandlerAt('/', app));
  await once(server, 'listening');
  cluster.onStop(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function ping({ host }: ConfiguredAgent, role: 'server' | 'client', security: RpcSecurity = {}): Promise<void> {
  const [clock, random] = [new SystemClock(), new SystemRandom()];
  const self = () => ({ role, region: 'global', id: '' });
  const rpc = new Http2RpcClient({}, { security, self, clock, random, logger: silentLogger, metrics: noMetrics });
  cluster.onStop(() => rpc.stop());
  await rpc.call(`${host}:4647`, StatusPing, null);
}

describe('another host', () => {
  test('gets only health and status from an agent without ACLs', async () => {
    const server = await startServer(['enable_debug = true']);
    const worker = await embedWorker(cluster, `client { servers = ["${server.host}"] }`);
    const [ofServer, ofWorker] = await Promise.all([server, worker].map(serveOtherHost));
    for (const path of ['/v1/vars', '/v1/metrics', '/v1/agent/self', '/ui/', '/debug/pprof/cmdline']) {
      const reply = await fetch(`http://${ofServer}${path}`, { headers: { 'X-Forwarded-For': '127.0.0.1' } });
      expect([reply.status, await reply.text()]).toEqual([403, expect.stringContaining('acl { enabled = false }')]);
      expect((await server.ask(path)).status).toBe(200);
    }
    expect((await fetch(`http://${ofWorker}/v1/vars`)).status).toBe(403);
    for (const path of ['/v1/agent/health', '/v1/status/leader', '/v1/status/peers', '/.well-known/jwks.json'])
      await eventually(async () => expect((await fetch(`http://${ofServer}${path}`)).status).toBe(200));
    const socket = new WebSocket(`ws://${ofServer}/v1/client/allocation/a/exec?task=t&command=["id"]`);
    expect(String((await once(socket, 'close'))[1])).toMatch(/acl \{ enabled = false \} to let anybody in$/);
  });

  test.each([
    [['acl { enabled = false }', 'acl { token_ttl = "1s" }'], 200],
    [['acl { enabled = false }', ACL], 403],
    [[ACL, 'acl { enabled = false }'], 403],
  ])('with the files %j gets %i', async (files, status) => {
    expect((await fetch(`http://${await serveOtherHost(await startServer(files))}/v1/nodes`)).status).toBe(status);
  });

  test('can bootstrap the ACLs only of an empty region', async () => {
    const bootstrap = async (server: ConfiguredAgent) =>
      (await fetch(`http://${await serveOtherHost(server)}/v1/acl/bootstrap`, { method: 'PUT' })).text();
    expect(await bootstrap(await startServer([ACL]))).toContain('SecretID');
    const lmdb = 'server { state { engine = "lmdb" } }';
    const before = await startServer([lmdb]);
    await before.json('/v1/var/db', { Items: { password: 'made-up' } });
    await before.agent.stop();
    const after = await startServer([lmdb, ACL], before.host);
    expect(await bootstrap(after)).toContain('on the machine of a server');
    expect((await after.ask('/v1/acl/bootstrap', {})).status).toBe(200);
  });
});

describe('a server without a cluster key', () => {
  test('accepts the clients of its machine, but no server', async () => {
    const server = await startServer([]);
    await ping(server, 'client');
    await expect(ping(server, 'server')).rejects.toThrow(/server\.encrypt, or insecure = true/);
    await ping(await startServer(['insecure = true']), 'server');
  });

  test.each(['', TLS])('gossips with nobody, with or without TLS (%#)', async (tls) => {
    const server = await startServer([tls, 'server { retry_join = ["127.0.0.1:1"] retry_max = 1 }']);
    const stranger = await startServer(['region = "other" insecure = true']);
    const join = (from: ConfiguredAgent, to: ConfiguredAgent) => from.json(`/v1/agent/join?address=${to.host}`, {});
    expect(await join(stranger, server)).toMatchObject({ num_joined: 0 });
    expect(await join(server, stranger)).toMatchObject({ error: expect.stringContaining('encrypt = "KEY"') });
  });

  test.each(['', TLS])('does not start if it would share its state, with or without TLS (%#)', async (tls) => {
    const shared = embedAgent(cluster, ['server { enabled = true bootstrap_expect = 3 }', tls]);
    await expect(shared).rejects.toThrow(/encrypt = "KEY".*insecure = true/);
  });
});

test('a client needs its name in its certificate', async () => {
  const read = (name: string): Buffer => readFileSync(tlsFixture(name));
  const tls = () => ({ ca: read('ca'), cert: read('stranger'), key: read('stranger-key'), verifyServerHostname: true });
  const both = cluster.write('both.pem', `${read('ca').toString()}${read('stranger').toString()}`);
  const files = [TLS, `tls { ca_file = "${both}" }`];
  await expect(ping(await startServer(files), 'client', { tls })).rejects.toThrow('verify_server_hostname = false');
  await ping(await startServer([...files, 'tls { verify_server_hostname = false }']), 'client', { tls });
});

test('with ACLs, a new node needs an introduction', async () => {
  const server = await startServer([ACL]);
  const { log } = await embedWorker(cluster, `${ACL} client { servers = ["${server.host}"] }`);
  await eventually(() => expect(log.join()).toMatch(/has no introduction token.*node intro create.*enforcement/));
});
