import { afterEach, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, TcpProxy } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request, type RequestOptions } from 'node:https';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { tlsFixture } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { embedAgent, embedServer, embedWorker, SERVER_ROLE, type ConfiguredAgent } from '../kit/configured-agent.js';
import { HOUR_MS } from '../kit/observed-clock.js';

const cluster = new Cluster();
const sockets: Socket[] = [];
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await cluster.stop();
});

async function open(host: string, port: number): Promise<Socket> {
  const socket = connect(port, host).resume();
  sockets.push(socket);
  await once(socket, 'connect');
  return socket.on('error', () => undefined);
}

const files = (name: string): string =>
  `ca_file = "${tlsFixture('ca')}" cert_file = "${tlsFixture(name)}" key_file = "${tlsFixture(`${name}-key`)}"`;
const isReady = ({ json }: ConfiguredAgent) =>
  eventually(async () => expect(await json('/v1/nodes')).toMatchObject([{ Status: 'ready' }]));

test('an agent listens on its addresses and ports, and announces its names and what it advertises', async () => {
  const [http = '', rpc = '', serf = '', other = ''] = Array.from({ length: 4 }, ownLoopbackHost);
  await embedAgent(cluster, [
    SERVER_ROLE,
    `name = "one" region = "north" datacenter = "dc7"
     addresses { http = "${http}" rpc = "${rpc}" serf = "${serf}" }
     ports { http = 5646 rpc = 5647 serf = 5648 }
     advertise { http = "${other}:1" rpc = "${rpc}:5647" serf = "${other}:5648" }
     client { enabled = true network_interface = "lo" options { "driver.allowlist" = "raw_exec" } }`,
  ]);
  const get = async (path: string): Promise<unknown> => (await fetch(`http://${http}:5646/v1/${path}`)).json();
  await Promise.all([open(rpc, 5_647), open(serf, 5_648)]);
  expect(await get('agent/members')).toMatchObject({
    Members: [{ Name: 'one.north', Addr: other, Tags: { dc: 'dc7', rpc_addr: rpc } }],
  });
  await eventually(async () =>
    expect(await get('nodes')).toMatchObject([{ Name: 'one', Datacenter: 'dc7', Address: other }]),
  );
});

test('a server and a node publish their outer address, and a server answers at one that its machine has', async () => {
  const [host, outer] = [ownLoopbackHost(), ownLoopbackHost()];
  // The agents of the kit see no interfaces, which would add the second address.
  const text = `advertise { outer = "${outer}" } addresses { http = "${host} ${outer}" }`;
  const { json } = await embedServer(cluster, text, { host });
  await embedWorker(cluster, `advertise { outer = "192.0.2.5" } client { servers = ["${outer}"] }`);
  expect(await json('/v1/agent/members')).toMatchObject({ Members: [{ Tags: { outer_addr: outer } }] });
  await eventually(async () => {
    const [node] = await json<readonly { readonly ID: string }[]>('/v1/nodes');
    expect(await json(`/v1/node/${node?.ID}`)).toMatchObject({
      Attributes: { 'unique.network.outer-address': '192.0.2.5' },
    });
  });
});

test('a worker finds its servers through server_join', async () => {
  const server = await embedServer(cluster, '');
  await embedWorker(cluster, `client { server_join { retry_join = ["${server.host}"] } }`);
  await isReady(server);
});

/** The version and cipher of a request that gets an answer. */
const httpsTo = (host: string, options: RequestOptions): Promise<string> =>
  new Promise((resolve, reject) => {
    const trust = { ca: readFileSync(tlsFixture('ca')), servername: 'server.global.nomad', agent: false };
    request({ host, port: 4_646, path: '/v1/agent/health', ...trust, ...options }, (response) => {
      const socket = response.socket as TLSSocket;
      resolve(`${socket.getProtocol()} ${socket.getCipher().standardName}`);
      response.resume();
    })
      .once('error', reject)
      .end();
  });

test('tls.http serves HTTPS with the configured files, client check, version and ciphers', async () => {
  const cipher = 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256';
  const start = (text: string) =>
    embedAgent(cluster, [SERVER_ROLE, `tls { http = true ${files('server-global')} ${text} }`]);
  const { host } = await start(`verify_https_client = true tls_cipher_suites = "${cipher}"`);
  const own = {
    cert: readFileSync(tlsFixture('client')),
    key: readFileSync(tlsFixture('client-key')),
    maxVersion: 'TLSv1.2',
  } as const;
  await expect(httpsTo(host, own)).resolves.toBe(`TLSv1.2 ${cipher}`);
  await expect(httpsTo(host, {})).rejects.toBeDefined();
  const modern = await start('tls_min_version = "tls13"');
  await expect(httpsTo(modern.host, {})).resolves.toMatch(/^TLSv1.3/);
  await expect(httpsTo(modern.host, own)).rejects.toBeDefined();
});

test.each([true, false])(
  'with tls.rpc, verify_server_hostname = %s decides about a client without a name',
  async (isChecked) => {
    const trusted = join(cluster.directory, 'both.pem');
    writeFileSync(trusted, ['ca', 'stranger'].map((name) => readFileSync(tlsFixture(name), 'utf8')).join(''));
    const server = await embedServer(
      cluster,
      `tls { rpc = true verify_server_hostname = ${isChecked} ${files('server-global')} ca_file = "${trusted}" }`,
    );
    const { log } = await embedWorker(
      cluster,
      `client { servers = ["${server.host}"] } tls { rpc = true ${files('stranger')} }`,
    );
    if (isChecked)
      await eventually(() => expect([...log, ...server.log].join()).toContain('the certificate is not for a client'));
    else await isReady(server);
  },
);

test.each([
  ['https_handshake_timeout', 4_646],
  ['rpc_handshake_timeout', 4_647],
])('%s ends a silent connection', async (key, port) => {
  const { clock, host } = await embedAgent(cluster, [
    SERVER_ROLE,
    `limits { ${key} = "7h" } tls { http = true ${files('server-global')} }`,
  ]);
  const socket = await open(host, port);
  await clock.fireHours(7);
  await eventually(() => expect(socket.closed).toBe(true));
});

test.each([
  ['http_max_conns_per_client', 4_646],
  ['rpc_max_conns_per_client', 4_647],
])('%s closes the connections above it', async (key, port) => {
  const { host } = await embedAgent(cluster, [
    SERVER_ROLE,
    `limits { ${key} = 30 rpc_handshake_timeout = "1h" https_handshake_timeout = "1h" }`,
  ]);
  for (let i = 0; i < 32; i += 1) await open(host, port);
  await eventually(() => expect(sockets.filter(({ closed }) => closed).length).toBeGreaterThanOrEqual(2));
});

test('dial_timeout ends a connection to a server that says nothing', async () => {
  const host = ownLoopbackHost();
  const silent = createServer((socket) => void sockets.push(socket.resume().on('error', () => undefined))).unref();
  await once(silent.listen(4_647, host), 'listening');
  const { clock } = await embedWorker(cluster, `client { servers = ["${host}"] } rpc { dial_timeout = "7h" }`);
  await eventually(() => expect(sockets).not.toEqual([]));
  await clock.fireHours(7);
  await eventually(() => expect(sockets[0]?.closed).toBe(true));
  silent.close();
});

test('a server pings every keep_alive_interval, and drops a node after connection_write_timeout', async () => {
  const [host, front] = [ownLoopbackHost(), ownLoopbackHost()];
  const proxy = new TcpProxy({ host, port: 4_647 });
  await proxy.start({ host: front, port: 4_647 });
  try {
    const rpc = 'rpc { keep_alive_interval = "7h" connection_write_timeout = "70h" }';
    const server = await embedServer(cluster, `advertise { rpc = "${front}" } ${rpc}`, { host });
    await embedWorker(cluster, `client { servers = ["${front}"] }`);
    await isReady(server);
    const [{ ID } = { ID: '' }] = await server.json<{ ID: string }[]>('/v1/nodes');
    const stats = `/v1/client/stats?node_id=${ID}`;
    await eventually(() => server.json(stats));
    proxy.setFault('held');
    server.clock.shift(7 * HOUR_MS);
    await server.clock.fireHours(7);
    await server.clock.fireHours(70);
    await eventually(async () => expect((await server.ask(stats)).text).toMatch(/No path to node/));
  } finally {
    await proxy.stop();
  }
});

test('start_join beside server_join must succeed', async () => {
  const nobody = ownLoopbackHost();
  await expect(embedServer(cluster, `insecure = true server { start_join = ["${nobody}"] }`)).rejects.toThrow(
    `failed to join ${nobody}`,
  );
});

test.each([
  'retry_join = ["HOST"] retry_max = 3 retry_interval = "9ms"',
  'server_join { retry_join = ["HOST"] retry_max = 3 retry_interval = "9ms" }',
])('a server with %s retries at once, and then gives up', async (text) => {
  const { log } = await embedAgent(cluster, [
    SERVER_ROLE,
    `insecure = true server { ${text.replace('HOST', ownLoopbackHost())} }`,
  ]);
  await eventually(() => expect(log.join()).toContain('max join retry exhausted, exiting: attempts=3'));
  expect(log.join().match(/retry_ms=\d\b/g)).toHaveLength(2);
});

test('gossip_profile sets how often members gossip', async () => {
  const [lan, wan] = await Promise.all(
    ['lan', 'wan'].map((name) => embedServer(cluster, `server { gossip_profile = "${name}" }`)),
  );
  await eventually(() => expect([lan?.clock.has(200), wan?.clock.has(200)]).toEqual([true, false]));
});

test('a server with rejoin_after_leave finds its pool again without addresses', async () => {
  const stays = await embedServer(cluster, 'insecure = true region = "a" server { gossip_profile = "local" }');
  const text = 'insecure = true region = "b" server { gossip_profile = "local" rejoin_after_leave = true }';
  const leaves = await embedServer(cluster, `${text} server { start_join = ["${stays.host}"] }`);
  await leaves.agent.leave({ signal: AbortSignal.timeout(120_000) });
  const back = await embedServer(cluster, text, { host: leaves.host });
  await eventually(async () => expect(await back.json('/v1/regions')).toEqual(['a', 'b']));
});

test.each([
  ['token_ttl', '/v1/acl/token/ACCESSOR', { AccessorID: 'ACCESSOR', Type: 'client', Policies: ['nothing'] }],
  ['role_ttl', '/v1/acl/role/ROLE', { ID: 'ROLE', Name: 'r', Policies: [{ Name: 'nothing' }] }],
  ['policy_ttl', '/v1/acl/policy/read', { Name: 'read', Rules: 'agent { policy = "deny" }' }],
])('a worker keeps its answer for %s', async (key, path, change) => {
  const server = await embedServer(cluster, 'acl { enabled = true }');
  const { SecretID: root } = await server.json<{ SecretID: string }>('/v1/acl/bootstrap', {});
  await server.json('/v1/acl/policy/read', { Name: 'read', Rules: 'agent { policy = "read" }' }, root);
  await server.json('/v1/acl/policy/nothing', { Name: 'nothing', Rules: 'agent { policy = "deny" }' }, root);
  const { ID } = await server.json<{ ID: string }>('/v1/acl/role', { Name: 'r', Policies: [{ Name: 'read' }] }, root);
  const token = await server.json<{ AccessorID: string; SecretID: string }>(
    '/v1/acl/token',
    { Type: 'client', Roles: [{ ID }] },
    root,
  );
  const ttls = `token_ttl = "9h" role_ttl = "9h" policy_ttl = "9h" ${key} = "1h"`;
  const worker = await embedWorker(cluster, `client { servers = ["${server.host}"] } acl { enabled = true ${ttls} }`);
  const status = async () => (await worker.ask('/v1/agent/self', undefined, token.SecretID)).status;
  await eventually(async () => expect(await status()).toBe(200));
  const filled = (text: string): string => text.replace('ACCESSOR', token.AccessorID).replace('ROLE', ID);
  await server.json(filled(path), JSON.parse(filled(JSON.stringify(change))) as object, root);
  worker.clock.shift(HOUR_MS / 2);
  expect(await status()).toBe(200);
  worker.clock.shift(HOUR_MS);
  await eventually(async () => expect(await status()).toBe(403));
});
