import { afterEach, expect, jest, test } from '@jest/globals';
import { createCertificateRequest, createKey } from '@steppe/certificates';
import { issuerIn, namesIn } from '@steppe/certificates/internal';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { JOIN_TOKENS, NODES } from '@steppe/state/internal';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { Cluster } from '../kit/cluster.js';
import { embedServer } from '../kit/configured-agent.js';
import { HOUR_MS } from '../kit/observed-clock.js';
import { newCa, startIssuer, startNode, writeTlsFiles, type Machine } from './issuing-agents.js';

const cluster = new Cluster();
const authority = await newCa();
afterEach(() => cluster.stop());

const read = ({ file }: Machine, name: 'ca' | 'cert' | 'key'): string => readFileSync(file(name), 'utf8');
const readChecks = async ({ call }: Machine): Promise<string> => (await call('/v1/agent/diagnostics')).text;
const hasLogged = ({ log }: Machine, text: string) => eventually(() => expect(log.join()).toContain(text));

/** The agent serves the certificate in its file, which has the lifetime that the server sets. */
const isRenewed = (machine: Machine) =>
  eventually(async () => {
    const { validFrom, validTo, fingerprint256 } = new X509Certificate(read(machine, 'cert'));
    expect(Date.parse(validTo) - Date.parse(validFrom)).toBe(21 * HOUR_MS);
    expect((await machine.call('/v1/agent/self')).served.fingerprint256).toBe(fingerprint256);
  });

const readyNode = (server: Machine, ca = authority.certificate): Promise<string> =>
  eventually(async () => {
    const [node] = JSON.parse((await server.call('/v1/nodes', { ca })).text) as { ID: string; Status: string }[];
    expect(node?.Status).toBe('ready');
    return node?.ID ?? '';
  });

test('with auto_renew, a server replaces its expired certificate, and a client one that is due', async () => {
  const server = await startIssuer(cluster, authority, { ageHours: 11 });
  await isRenewed(server);
  expect(namesIn(read(server, 'cert')).dnsNames).toEqual(['server.global.nomad', 'localhost', 'api.example']);
  const node = await startNode(cluster, authority, server, { ageHours: 6 });
  await isRenewed(node);
  expect(namesIn(read(node, 'cert')).dnsNames).toEqual(['client.global.nomad', 'localhost']);
  // Its route to the server has another source address.
  expect(namesIn(read(node, 'cert')).addresses).toContain(node.host);
});

test('a renewal keeps the key and the mode, and does not read the configuration', async () => {
  const readConfig = jest.fn(() => Promise.reject(new Error('edited')));
  const server = await startIssuer(cluster, authority, { machine: { readConfig } });
  const key = read(server, 'key');
  chmodSync(server.file('cert'), 0o640);
  expect((await server.call('/v1/agent/tls/renew', { body: {} })).status).toBe(200);
  await isRenewed(server);
  expect([read(server, 'key'), statSync(server.file('cert')).mode & 0o777]).toEqual([key, 0o640]);
  expect(readConfig).not.toHaveBeenCalled();
});

test('a client whose certificate expired while it was off recovers, even after its collection, but not after a purge', async () => {
  const server = await startIssuer(cluster, authority);
  const host = ownLoopbackHost();
  const first = await startNode(cluster, authority, server, { host });
  const id = await readyNode(server);
  await first.agent.stop();
  await server.stateStore().transact((tx) => tx.put(NODES, { ...tx.get(NODES, id)!, status: 'down' }));
  await eventually(async () => {
    await server.call('/v1/system/gc', { body: {} });
    expect(server.stateStore().snapshot().get(NODES, id)).toBeUndefined();
  });
  const second = await startNode(cluster, authority, server, { host, ageHours: 11 });
  await isRenewed(second);
  await second.agent.stop();

  const body = { NodeID: id, SecretID: id, CSR: await createCertificateRequest(createKey()) };
  expect((await server.call('/v1/join/renew', { body })).code).toBe('RENEWAL_REFUSED');
  expect((await server.call(`/v1/node/${id}/purge`, { body: {} })).status).toBe(200);
  const third = await startNode(cluster, authority, server, { host, ageHours: 11 });
  await hasLogged(third, 'steppe join');
  await hasLogged(third, 'was purged');
});

test('a client whose certificate has expired renews it at a remembered server, if the configured one is gone', async () => {
  const server = await startIssuer(cluster, authority);
  const [host, configured] = [ownLoopbackHost(), { ...server, host: ownLoopbackHost() }];
  const relay = createServer((socket) => void pipeline(socket, connect(4_647, server.host), socket, () => undefined));
  await once(relay.listen(4_647, configured.host), 'listening');
  try {
    const first = await startNode(cluster, authority, configured, { host });
    await eventually(async () => expect((await first.call('/v1/agent/servers')).text).toContain(`${server.host}:4647`));
    await first.agent.stop();
  } finally {
    relay.close();
  }
  const second = await startNode(cluster, authority, configured, { host, ageHours: 11 });
  await isRenewed(second);
  await eventually(async () => expect((await second.call('/v1/agent/health')).status).toBe(200));
});

test('a client whose certificate has expired renews it at a server that retry_join discovers', async () => {
  const server = await startIssuer(cluster, authority);
  const host = ownLoopbackHost();
  const first = await startNode(cluster, authority, server, { host });
  await readyNode(server);
  await first.agent.stop();
  const gone = { ...server, host: ownLoopbackHost() };
  const settings = `client { server_join { retry_join = ["exec=/bin/echo ${server.host}"] } }`;
  await isRenewed(await startNode(cluster, authority, gone, { host, ageHours: 11, settings }));
});

test('the CA changes in three rounds, without a file being copied to a client', async () => {
  const server = await startIssuer(cluster, authority);
  const host = ownLoopbackHost();
  const node = await startNode(cluster, authority, server, { host });
  const id = await readyNode(server);
  const next = await newCa();
  const both = authority.certificate + next.certificate;
  const round = async (file: 'ca' | 'ca-key', text: string): Promise<void> => {
    writeFileSync(server.file(file), text);
    for (const query of ['', `?node_id=${id}`]) {
      expect(await server.call(`/v1/agent/tls/renew${query}`, { body: {}, ca: both })).toMatchObject({ status: 200 });
    }
  };
  await eventually(async () => expect((await server.call(`/v1/client/stats?node_id=${id}`)).status).toBe(200));
  await round('ca', both);
  expect(read(node, 'ca')).toBe(both);
  await round('ca-key', next.key);
  // This round closes the node's connection, so its renewal has to wait for the next one.
  await round('ca', next.certificate);
  expect(read(node, 'ca')).toBe(next.certificate);
  for (const each of [server, node]) {
    expect(issuerIn(both, read(each, 'cert'))).toBe(next.certificate);
    expect((await each.call('/v1/agent/self', { ca: next.certificate })).status).toBe(200);
  }
});

test('join tokens end with a change of the CA by hand, also those that an earlier release has stored', async () => {
  const options = { host: ownLoopbackHost(), settings: 'server { state { engine = "lmdb" } }' };
  const create = async (at: Machine) => (await at.call('/v1/join-tokens', { body: { Role: 'client' } })).json();
  const first = await startIssuer(cluster, authority, options);
  const earlier = await create(first);
  await first.stateStore().transact((tx) => {
    for (const { caPin: _, ...token } of tx.rows(JOIN_TOKENS)) tx.put(JOIN_TOKENS, token);
  });
  await first.agent.stop();
  const server = await startIssuer(cluster, authority, options);
  await eventually(() => expect(server.stateStore().snapshot().rows(JOIN_TOKENS)[0]?.caPin).toBeDefined());
  const tokens = [earlier, await create(server)];
  const request = { Role: 'client', Name: 'new', CSR: await createCertificateRequest(createKey()) };
  const enroll = () =>
    Promise.all(tokens.map(({ Token }) => server.call('/v1/join/enroll', { body: { ...request, Token } })));
  expect(await enroll()).toMatchObject([{ status: 200 }, { status: 200 }]);

  const next = await newCa();
  writeFileSync(server.file('ca'), authority.certificate + next.certificate);
  writeFileSync(server.file('ca-key'), next.key);
  expect((await server.call('/v1/join-tokens')).json()).toMatchObject([{ Status: 'revoked' }, { Status: 'revoked' }]);
  tokens.push(await create(server));
  expect((await enroll()).map(({ code }) => code)).toEqual(['JOIN_TOKEN_OUTDATED', 'JOIN_TOKEN_OUTDATED', '']);
});

test('a server with hand-made certificates refuses a rotation', async () => {
  const file = await writeTlsFiles(cluster.directory, authority, { role: 'server', hosts: [], ageHours: 0 });
  const tls = `tls { rpc = true ca_file = "${file('ca')}" cert_file = "${file('cert')}" key_file = "${file('key')}" }`;
  const server = await embedServer(cluster, tls);
  expect(await server.ask('/v1/operator/ca/rotation')).toEqual({
    status: 400,
    text: expect.stringContaining('its certificates are hand-made'),
  });
});

test('a key of another CA is named, and changes nothing', async () => {
  const server = await startIssuer(cluster, authority);
  const before = read(server, 'cert');
  writeFileSync(server.file('ca-key'), createKey());
  for (const path of ['/v1/agent/tls/renew', '/v1/agent/reload', '/v1/join-tokens']) {
    const { text } = await server.call(path, { body: { Role: 'client' } });
    expect(text).toContain(`tls.ca_key_file ${server.file('ca-key')}: the key belongs to none of the trusted CAs`);
  }
  await hasLogged(server, 'failed to renew the certificate');
  // The renewal was not due, so no later attempt would clear a fault.
  expect(await readChecks(server)).not.toContain('cannot be renewed');
  expect(read(server, 'cert')).toBe(before);
});

test('a renewal that is due and fails is a fault until one succeeds', async () => {
  const server = await startIssuer(cluster, authority);
  writeFileSync(server.file('ca-key'), createKey());
  const node = await startNode(cluster, authority, server, { ageHours: 8 });
  await readyNode(server);
  await eventually(async () => expect(await readChecks(node)).toContain('cannot be renewed'));
  writeFileSync(server.file('ca-key'), authority.key);
  expect(await node.call('/v1/agent/tls/renew', { body: {} })).toMatchObject({ status: 200 });
  expect(await readChecks(node)).not.toContain('cannot be renewed');
});

test('a certificate file that cannot be replaced is a fault until a reload finds it repaired', async () => {
  const server = await startIssuer(cluster, authority);
  const certificate = read(server, 'cert');
  const reloadWith = async (text: string): Promise<string> => {
    writeFileSync(server.file('cert'), text);
    await server.call('/v1/agent/reload', { body: {} });
    return readChecks(server);
  };
  expect(await reloadWith(certificate + read(server, 'key'))).toContain('make tls.cert_file replaceable');
  expect(await reloadWith(certificate)).not.toContain('cannot be renewed');
});
