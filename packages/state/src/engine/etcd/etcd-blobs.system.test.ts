import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { ownLoopbackNetwork, skipUnless } from '@steppe/testing';
import { hash, randomBytes } from 'node:crypto';
import type { Mutation, StateImage } from '../../change/commit.js';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { EtcdEngines, put, type Recorder } from '../../testing/etcd-engines.js';
import type { EtcdClient } from './etcd-client.js';
import type { EtcdEngine } from './etcd-engine.js';
import { etcdKeys, rangeEnd } from './etcd-keys.js';
import type { Change } from './etcd-requests.js';

const cluster = new EtcdCluster({ network: ownLoopbackNetwork() });
const engines = new EtcdEngines(cluster);
const opened: EtcdEngine[] = [];
let prefix: string;

/** Takes two requests and seven chunks, some of which end within a character. */
const LARGE = `${'€'.repeat(300_000)}${randomBytes(600_000).toString('base64')}`;
const remove = (key: string): Mutation => ({ op: 'delete', table: 't', key });
const imageOf = (value: string): StateImage => ({
  index: 3,
  tables: new Map([['t', { index: 3, rows: [{ key: 'restored', value, createIndex: 2, modifyIndex: 3 }] }]]),
});

async function open(role: 'leader' | 'follower', client: EtcdClient = engines.newClient()) {
  const server = await (role === 'leader'
    ? engines.leaderAt(prefix, { client })
    : engines.openedAt(prefix, undefined, { client }));
  opened.push(server.engine);
  return server;
}

/** Keeps megabytes out of the report of a failure. */
const rowsOf = ({ sink }: { readonly sink: Recorder }): Record<string, string> =>
  Object.fromEntries(
    Object.entries(sink.rows).map(([key, value]) => [key, value === LARGE ? 'large' : value.slice(0, 80)]),
  );

async function fetchChunks(): Promise<readonly string[]> {
  const key = etcdKeys(prefix).blobs;
  const { kvs } = await engines.newClient().range({ key, rangeEnd: rangeEnd(key), keysOnly: true });
  return kvs.map((kv) => kv.key.toString());
}

const fetchValue = async (name: 'format' | 'head'): Promise<string> =>
  (await engines.newClient().range({ key: etcdKeys(prefix)[name] })).kvs[0]?.value.toString() ?? '';

const write = (change: Change): Promise<unknown> =>
  engines.newClient().txn({ compare: [], success: [change], failure: [] });

/** Opens a leader that runs `event` before one of its next requests, which are counted from 1. */
async function openInterrupted(request: number, event: () => Promise<unknown>) {
  const client = engines.newClient();
  const leader = await open('leader', client);
  const txn = client.txn.bind(client);
  let sent = 0;
  client.txn = async (...args) => {
    if ((sent += 1) === request) await event();
    return txn(...args);
  };
  return leader;
}

skipUnless(
  describe,
  HAS_ETCD,
  'etcd is not installed',
)('a commit that exceeds one request of etcd', () => {
  beforeAll(() => cluster.start());
  beforeEach(() => void (prefix = engines.newPrefix()));
  afterEach(() => Promise.all(opened.splice(0).map((engine) => engine.close())));
  afterAll(() => engines.stop());

  test('reaches followers as one commit, and its chunks go with their row', async () => {
    const [leader, follower] = [await open('leader'), await open('follower')];
    await leader.engine.append([put('a', LARGE), put('b', LARGE), put('c', '@x,1')]);
    await leader.engine.append([put('a', LARGE)]);
    await follower.engine.catchUp();
    expect(rowsOf(follower)).toEqual({ a: 'large', b: 'large', c: '@x,1' });
    expect(follower.sink.commits.map(({ mutations }) => mutations.length)).toEqual([3, 1]);
    expect(await fetchChunks()).toHaveLength(14);
    const next = await open('leader');
    expect(rowsOf(next)).toEqual(rowsOf(follower));
    await next.engine.append([put('a'), remove('b')]);
    expect(await fetchChunks()).toEqual([]);
  });

  test('may have as many rows as the ceiling allows', async () => {
    const [leader, follower] = [await open('leader'), await open('follower')];
    const length = leader.engine.limits.ceiling?.mutations ?? 0;
    const puts = Array.from({ length }, (_, i) => put(`k${i}`, hash('sha256', `${i}`).repeat(i % 100 === 0 ? 300 : 1)));
    const index = await leader.engine.append(puts);
    await follower.engine.catchUp();
    expect(follower.sink.commits).toEqual([{ index, mutations: puts }]);
  });

  test('is refused if its keys alone are too large', async () => {
    const { engine } = await open('leader');
    const deletes = Array.from({ length: 2_000 }, (_, i) => remove(`${i}`.padEnd(1_000)));
    await expect(engine.append(deletes)).rejects.toMatchObject({ code: 'STATE_TRANSACTION_TOO_LARGE' });
  });

  describe.each([
    ['crashes', () => Promise.reject(new Error('crashed')), 'crashed'],
    ['is deposed', () => engines.seize(prefix), 'no longer the leader'],
  ])('leaves nothing if its leader %s', (_, event, message) => {
    test.each([2, 3])('before request %i', async (request) => {
      await (await open('leader')).engine.append([put('a', LARGE)]);
      const leader = await openInterrupted(request, event);
      const follower = await open('follower');
      await expect(leader.engine.append([put('a', `new${LARGE}`), put('b')])).rejects.toThrow(message);
      await (await open('leader')).engine.append([put('c')]);
      await follower.engine.catchUp();
      for (const server of [follower, await open('follower')]) expect(rowsOf(server)).toEqual({ a: 'large', c: '1' });
      expect(await fetchChunks()).toHaveLength(7);
    });
  });

  test('is cleaned up by a follower that becomes the leader', async () => {
    const fence = await engines.seize(prefix);
    const [first, second] = [await engines.openedAt(prefix, () => fence), await engines.openedAt(prefix, () => fence)];
    opened.push(first.engine, second.engine);
    await first.engine.append([put('a', LARGE), put('b', LARGE)]);
    await second.engine.catchUp();
    await second.engine.append([remove('a')]);
    expect(await fetchChunks()).toHaveLength(7);
    expect(rowsOf(await open('follower'))).toEqual({ b: 'large' });
  });

  test('reaches a server that starts between its chunks', async () => {
    const followers: Awaited<ReturnType<typeof open>>[] = [];
    const leader = await openInterrupted(2, async () => followers.push(await open('follower')));
    await leader.engine.append([put('a', LARGE)]);
    await followers[0]?.engine.catchUp();
    expect(followers.map(rowsOf)).toEqual([{ a: 'large' }]);
  });

  test('reaches a server whose watch has skipped its chunks', async () => {
    const client = engines.newClient();
    const watch = client.watch.bind(client);
    client.watch = (request, handlers) => watch({ ...request, key: etcdKeys(prefix).head }, handlers);
    const [leader, follower] = [await open('leader'), await open('follower', client)];
    await leader.engine.append([put('a', LARGE)]);
    await follower.engine.catchUp();
    expect(rowsOf(follower)).toEqual({ a: 'large' });
  });

  test('spoils only its own row if a chunk is lost', async () => {
    await (await open('leader')).engine.append([put('a', LARGE), put('b')]);
    await write({ deleteRange: { key: (await fetchChunks())[3] ?? '' } });
    expect(rowsOf(await open('follower'))).toEqual({ a: expect.stringMatching(/^@/), b: '1' });
  });

  test('can be a restore, which chooses the format anew', async () => {
    const leader = await open('leader');
    await leader.engine.append([put('a', LARGE)]);
    await leader.engine.replace(imageOf(LARGE));
    expect([rowsOf(leader), (await fetchChunks()).length]).toEqual([{ restored: 'large' }, 7]);
    await leader.engine.replace(imageOf('small'));
    expect([await fetchValue('format'), await fetchChunks()]).toEqual(['steppe-state 1', []]);
  });

  test('leaves later commits at one request', async () => {
    const { engine } = await openInterrupted(5, () => Promise.reject(new Error('one request too many')));
    await engine.append([put('a', LARGE)]);
    await expect(engine.append([put('a')])).resolves.toBeGreaterThan(0);
  });
});
