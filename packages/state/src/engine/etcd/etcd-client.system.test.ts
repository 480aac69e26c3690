import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { noMetrics, silentLogger, SystemClock, SystemRandom, type Logger } from '@steppe/runtime';
import { createTempDirectory, eventually, MockServer, RecordingLogger, skipUnless, TcpProxy } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { EngineStateStore } from '../../store/state-store.js';
import { createEtcdState } from './create-etcd-state.js';
import { EtcdClient, type EtcdClientOptions } from './etcd-client.js';

const runtime = { clock: new SystemClock(), logger: silentLogger, metrics: noMetrics };
const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
const clients: EtcdClient[] = [];
const clientOf = (options: EtcdClientOptions) => {
  const client = new EtcdClient(options, runtime);
  clients.push(client);
  return client;
};
const createStore = (options: EtcdClientOptions, logger: Logger) => {
  const deps = { ...runtime, random: new SystemRandom(), logger };
  const server = { prefix: '/store', serverId: 'a', rpcAddress: () => '' };
  return new EngineStateStore(
    { tables: [] },
    { ...deps, engine: createEtcdState({ ...options, ...server }, deps).engine },
  );
};
const write = (client: EtcdClient, key: string, timeoutMs = 60_000) =>
  client.txn({ compare: [], success: [{ put: { key, value: 'x' } }], failure: [] }, { timeoutMs });
afterAll(() => clients.forEach((client) => client.close()));

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');

describeWithEtcd('etcd with users', () => {
  const cluster = new EtcdCluster({ network: '127.91.4' });
  const { addresses } = cluster;
  const post = (path: string, body: object) =>
    fetch(`http://${addresses[0]}/v3/auth/${path}`, { method: 'POST', body: JSON.stringify(body) });
  const user = { name: 'root', password: new Secret('right') };
  let early: EtcdClient | undefined;
  beforeAll(async () => {
    await cluster.start();
    early = clientOf({ addresses, user });
    await write(early, 'k');
    await post('user/add', { name: 'root', password: 'right' });
    await post('role/add', { name: 'root' });
    await post('user/grant', { user: 'root', role: 'root' });
    expect((await post('enable', {})).ok).toBe(true);
  });
  afterAll(() => cluster.stop());

  test('lets a user with the right password read, write, watch and hold a lease', async () => {
    const client = clientOf({ addresses, user });
    const { header } = await write(client, 'k');
    const watched = new Promise((resolve, reject) => {
      const onResponse = ({ events }: { events: readonly unknown[] }) => events.length > 0 && resolve(events.length);
      client.watch({ key: 'k', startRevision: header?.revision ?? 0 }, { onResponse, onEnd: reject });
    });
    expect(await watched).toBe(1);
    const { id } = await client.grantLease(5);
    expect(await client.keepLeaseAlive(id)).toEqual({ id, ttl: 5 });
    await client.revokeLease(id);
    expect((await client.keepLeaseAlive(id)).ttl).toBe(0);
  });

  test('accepts a client with a password before and after authentication is enabled', async () => {
    expect((await write(early as EtcdClient, 'k')).succeeded).toBe(true);
  });

  test('refuses a wrong or missing password at once, with the error of etcd', async () => {
    const wrong = clientOf({ addresses, user: { name: 'root', password: new Secret('wrong') } });
    await expect(write(wrong, 'k')).rejects.toMatchObject({
      code: 'STATE_STORAGE_FAILED',
      message: expect.stringContaining('authentication failed, invalid user ID or password'),
    });
    await expect(write(clientOf({ addresses }), 'k')).rejects.toMatchObject({ code: 'STATE_STORAGE_FAILED' });
  });

  test('does not start a store with a wrong password, because that does not resolve itself', async () => {
    const wrong = { addresses, user: { name: 'root', password: new Secret('wrong') } };
    await expect(createStore(wrong, silentLogger).start()).rejects.toMatchObject({
      code: 'STATE_STORAGE_FAILED',
      message: expect.stringContaining('authentication failed'),
    });
  });

  test('replaces an invalid token without failing any call', async () => {
    const client = clientOf({ addresses, user });
    await write(client, 'k');
    // A restart invalidates all tokens.
    await cluster.restartMember(0);
    expect((await write(client, 'k')).succeeded).toBe(true);
  });
});

const describeWithTls = skipUnless(describe, HAS_ETCD && hasOpenssl, 'needs etcd and openssl');

describeWithTls('etcd with TLS', () => {
  const directory = createTempDirectory();
  const host = '127.91.5.1';
  const openssl = (...args: string[]) => expect(spawnSync('openssl', args, { cwd: directory }).status).toBe(0);
  const certificate = (name: string, extra: readonly string[]) =>
    openssl(
      'req',
      '-x509',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:P-256',
      '-nodes',
      '-days',
      '2',
      '-subj',
      `/CN=${name}`,
      '-keyout',
      `${name}.key`,
      '-out',
      `${name}.pem`,
      ...extra,
    ); // prettier-ignore
  const pem = (name: string) => readFileSync(join(directory, name), 'utf8');
  let cluster: EtcdCluster | undefined;
  beforeAll(async () => {
    certificate('server', ['-addext', `subjectAltName=IP:${host}`]);
    certificate('client', []);
    const flags = [
      `--cert-file=${join(directory, 'server.pem')}`,
      `--key-file=${join(directory, 'server.key')}`,
      `--trusted-ca-file=${join(directory, 'client.pem')}`,
      '--client-cert-auth',
    ];
    cluster = new EtcdCluster({ network: '127.91.5', scheme: 'https', flags });
    await cluster.start();
  });
  afterAll(async () => {
    await cluster?.stop();
  });

  test('accepts a client with a certificate, and refuses one without', async () => {
    const addresses = [`${host}:2379`];
    const tls = { ca: pem('server.pem'), certificate: pem('client.pem'), key: new Secret(pem('client.key')) };
    expect((await write(clientOf({ addresses, tls }), 'k')).succeeded).toBe(true);
    const refused = { code: 'STATE_ENGINE_UNAVAILABLE' };
    await expect(write(clientOf({ addresses, tls: { ca: tls.ca } }), 'k', 500)).rejects.toMatchObject(refused);
    await expect(
      write(clientOf({ addresses, tls: { ...tls, ca: pem('client.pem') } }), 'k', 500),
    ).rejects.toMatchObject(refused);
    await expect(write(clientOf({ addresses }), 'k', 500)).rejects.toMatchObject(refused);
  });

  test("is trusted through the system's CAs if none is configured", async () => {
    const environment = jest.replaceProperty(process, 'env', { SSL_CERT_FILE: join(directory, 'server.pem') });
    const tls = { certificate: pem('client.pem'), key: new Secret(pem('client.key')) };
    const result = await write(clientOf({ addresses: [`${host}:2379`], tls }), 'k').finally(() =>
      environment.restore(),
    );
    expect(result.succeeded).toBe(true);
  });

  test('presents a renewed certificate on the next connection', async () => {
    const addresses = [`${host}:2379`];
    const ca = pem('server.pem');
    let current = {};
    const client = clientOf({ addresses, tls: () => ({ ca, ...current }) });
    await expect(write(client, 'k', 300)).rejects.toMatchObject({ code: 'STATE_ENGINE_UNAVAILABLE' });
    current = { certificate: pem('client.pem'), key: new Secret(pem('client.key')) };
    expect((await write(client, 'k')).succeeded).toBe(true);
  });

  test('logs the reason repeatedly if a store does not trust the members', async () => {
    const logger = new RecordingLogger();
    const store = createStore({ addresses: [`${host}:2379`], tls: { ca: pem('client.pem') } }, logger);
    await store.start();
    await expect(store.transact(() => 1)).rejects.toMatchObject({ code: 'STATE_NOT_LEADER' });
    while (logger.messages('warn').length < 2) await new Promise((resolve) => setTimeout(resolve, 10));
    for (const { message, fields } of logger.lines.filter(({ level }) => level === 'warn')) {
      expect(message).toBe('failed to read state from etcd, retrying');
      expect(fields['error']).toMatch(/^etcd at 127\.91\.5\.1:2379 is not responding: .*certificate/);
    }
    await store.stop();
  });
});

describeWithEtcd('connection to etcd', () => {
  const cluster = new EtcdCluster({ network: '127.91.10' });
  const { addresses } = cluster;
  const [host = ''] = addresses[0]?.split(':') ?? [];
  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  test('may be slow, as long as data moves', async () => {
    const proxy = new TcpProxy({ host, port: 2379 }, { bytesPerSecond: 300_000 });
    const { port } = await proxy.start({ host: '127.0.0.1', port: 0 });
    const client = clientOf({ addresses: [`127.0.0.1:${port}`], attemptTimeoutMs: 500 });
    const value = 'x'.repeat(500_000);
    const change = { compare: [], success: [{ put: { key: 'large', value } }], failure: [] };
    // Each transfer outlasts both timeouts. It is repeated if a busy machine interrupts the flow.
    await eventually(async () => expect(await client.txn(change, { timeoutMs: 1_000 })).toMatchObject({ attempts: 1 }));
    const { kvs } = await eventually(() => client.range({ key: 'large' }, { timeoutMs: 1_000 }));
    expect(kvs[0]?.value.toString()).toBe(value);
    client.close();
    await proxy.stop();
  });

  test('may start at a learner', async () => {
    const learner = await cluster.addLearner();
    const client = clientOf({ addresses: [learner, ...addresses], user: { name: 'a', password: new Secret('b') } });
    const { header } = await write(client, 'learned');
    const told = new Promise((resolve) => {
      const startRevision = header?.revision ?? 0;
      const watch = (): unknown =>
        client.watch(
          { key: 'learned', startRevision },
          { onResponse: ({ events }) => events.length > 0 && resolve(1), onEnd: watch },
        );
      watch();
    });
    await told;
    const fresh = clientOf({ addresses: [learner, ...addresses] });
    expect((await fresh.keepLeaseAlive((await fresh.grantLease(5)).id)).ttl).toBe(5);
  });

  test('may use a proxy, which receives the host name', async () => {
    const asked: (string | undefined)[] = [];
    const proxy = await MockServer.start();
    proxy.raw.on('connect', (request, near: Socket) => {
      asked.push(request.url, request.headers['proxy-authorization']);
      const far = connect(2379, host, () => near.write('HTTP/1.1 200 OK\r\n\r\n'));
      near.pipe(far).pipe(near);
      for (const socket of [near, far]) socket.on('error', () => undefined);
    });
    const environment = { https_proxy: `http://me:secret@127.0.0.1:${proxy.port}` };
    const client = clientOf({ addresses: ['etcd.example:2379'], environment });
    expect((await write(client, 'k')).succeeded).toBe(true);
    expect(asked).toEqual(['etcd.example:2379', `Basic ${Buffer.from('me:secret').toString('base64')}`]);
    client.close();
  });

  test('is replaced before its stream numbers run out, without affecting calls or watches', async () => {
    const counters: string[] = [];
    const metrics = { ...noMetrics, incrCounter: (name: string) => void counters.push(name) };
    const client = new EtcdClient({ addresses, lastStreamId: 21 }, { ...runtime, metrics });
    const { header } = await write(client, 'n');
    const seen: unknown[] = [];
    const all = new Promise<void>((resolve, reject) => {
      const onResponse = ({ events }: { events: readonly unknown[] }): void => {
        seen.push(...events);
        if (seen.length === 100) resolve();
      };
      client.watch({ key: 'n', startRevision: (header?.revision ?? 0) + 1 }, { onResponse, onEnd: reject });
    });
    for (let i = 0; i < 10; i += 1) await Promise.all(Array.from({ length: 10 }, () => write(client, 'n')));
    await all;
    expect(counters).toEqual([]);
    client.close();
  });
});
