import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless } from '@steppe/testing';
import { ENGINE_CONFORMANCE } from '../../testing/engine-conformance.js';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { EtcdEngines, put, Recorder, runtime } from '../../testing/etcd-engines.js';
import { EtcdClient } from './etcd-client.js';
import { EtcdEngine } from './etcd-engine.js';
import { etcdKeys } from './etcd-keys.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.1' });
const engines = new EtcdEngines(cluster);

beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(() => engines.stop());

suite('EtcdEngine conforms', () => {
  test.each(ENGINE_CONFORMANCE)('$title', async (conformance) => {
    const prefix = engines.newPrefix();
    const fence = await engines.seize(prefix);
    await conformance.run({
      create: () => engines.engineAt(prefix, () => fence),
      isDurable: true,
      clock: runtime.clock,
    });
  });
});

suite('EtcdEngine', () => {
  test('lets followers see every commit as the leader made it, and a replacement as one step', async () => {
    const prefix = engines.newPrefix();
    const fence = await engines.seize(prefix);
    const leader = engines.engineAt(prefix, () => fence);
    const follower = engines.engineAt(prefix, () => undefined);
    const written = new Recorder();
    const followed = new Recorder();
    await leader.open(written);
    await follower.open(followed);
    for (let i = 0; i < 20; i += 1) await leader.append([put(`k${i % 3}`, `${i}`), put(`o${i}`)]);
    await leader.append([{ op: 'delete', table: 't', key: 'k1' }]);
    await follower.catchUp();
    expect(followed.commits).toEqual(written.commits);
    expect(follower.isWritable).toBe(false);
    await expect(follower.append([put('a')])).rejects.toMatchObject({ code: 'STATE_NOT_LEADER' });
    const rows = Array.from({ length: 400 }, (_, i) => ({ key: `r${i}`, value: '', createIndex: 1, modifyIndex: 2 }));
    await leader.replace({ index: 3, tables: new Map([['t', { index: 3, rows }]]) });
    await followed.until(() => followed.images.length === 2);
    expect(followed.images.at(-1)?.tables.get('t')?.rows).toHaveLength(400);
    expect(followed.images.at(-1)?.index).toBe(written.images.at(-1)?.index);
    expect(followed.commits).toHaveLength(21);
    await leader.append([put('r1', 'after')]);
    await follower.catchUp();
    expect(followed.commits.at(-1)).toEqual(written.commits.at(-1));
    await Promise.all([leader.close(), follower.close()]);
  });

  test('delivers its own mutations, also if the watch overtakes the reply to the write', async () => {
    const client = engines.newClient();
    const { engine, sink } = await engines.leaderAt(engines.newPrefix(), { client });
    const txn = client.txn.bind(client);
    client.txn = async (request, options) => {
      const reply = await txn(request, options);
      await sink.until(() => sink.commits.length > 0);
      return reply;
    };
    const mutations = [put('a')];
    const index = await engine.append(mutations);
    expect(sink.commits).toEqual([{ index, mutations }]);
    // The store recognizes its draft by this identity, and then decodes nothing.
    expect(sink.commits[0]?.mutations).toBe(mutations);
    await engine.close();
  });

  test('returns to its preferred member once that answers, and misses no commit', async () => {
    const prefix = engines.newPrefix();
    const [up = ''] = cluster.addresses;
    const down = `unix:${createTempDirectory()}/down`;
    let addresses = [down, up];
    const client = engines.newClient({ addresses: () => addresses, prefersFirst: true });
    const leader = await engines.leaderAt(prefix);
    const follower = await engines.openedAt(prefix, undefined, { client });
    await follower.engine.catchUp();
    expect(await client.failBack('k')).toBe(false);
    const watch = jest.spyOn(client, 'watch');
    addresses = [up, up];
    await eventually(async () => {
      await leader.engine.append([put('a')]);
      expect(watch).toHaveBeenCalled();
    });
    addresses = [up, down];
    await client.range({ key: 'k' }, { maxAttempts: 1, idleTimeoutMs: 5_000 });
    await leader.engine.append([put('b')]);
    await follower.engine.catchUp();
    expect(follower.sink.commits).toEqual(leader.sink.commits);
    await Promise.all([leader.engine.close(), follower.engine.close()]);
  });

  test.each([127, 128, 512])('commits %i rows atomically, with the default limits of etcd', async (length) => {
    const prefix = engines.newPrefix();
    const fence = await engines.seize(prefix);
    const leader = engines.engineAt(prefix, () => fence);
    const follower = engines.engineAt(prefix, () => undefined);
    const followed = new Recorder();
    await leader.open(new Recorder());
    await follower.open(followed);
    const puts = Array.from({ length }, (_, i) => put(`k${i}`, 'x'.repeat(2_000)));
    const deletes = puts.map(({ table, key }) => ({ op: 'delete', table, key }) as const);
    const indexes = [await leader.append(puts), await leader.append(deletes)];
    await follower.catchUp();
    expect(followed.commits).toEqual([
      { index: indexes[0], mutations: puts },
      { index: indexes[1], mutations: deletes },
    ]);
    await Promise.all([leader.close(), follower.close()]);
  });

  test('reads the state only once when it is asked to catch up meanwhile', async () => {
    let opened: () => void = () => undefined;
    const opening = new Promise<void>((resolve) => (opened = resolve));
    class SlowClient extends EtcdClient {
      calls = 0;
      override async range(...args: Parameters<EtcdClient['range']>) {
        this.calls += 1;
        // The first call opens the state, the second one catches up.
        const isLate = this.calls === 2;
        const reply = await super.range(...args);
        if (isLate) await opening;
        return reply;
      }
    }
    const client = new SlowClient({ addresses: cluster.addresses }, runtime);
    const engine = engines.engineAt(engines.newPrefix(), () => undefined, { client });
    const sink = new Recorder();
    const done = engine.open(sink).then(opened);
    await engine.catchUp();
    await done;
    expect(sink.images).toHaveLength(1);
    await engine.close();
  });

  test('rejects all writes of a deposed leader, and tells it so', async () => {
    const prefix = engines.newPrefix();
    const oldFence = await engines.seize(prefix);
    let deposed = 0;
    const old = engines.engineAt(prefix, () => oldFence, { onDeposed: () => void (deposed += 1) });
    const sink = new Recorder();
    await old.open(sink);
    await old.append([put('a')]);
    const fence = await engines.seize(prefix);
    await expect(old.append([put('b')])).rejects.toMatchObject({ code: 'STATE_DEPOSED' });
    await expect(old.replace({ index: 1, tables: new Map() })).rejects.toMatchObject({ code: 'STATE_DEPOSED' });
    expect(deposed).toBe(2);
    const next = engines.engineAt(prefix, () => fence);
    const seen = new Recorder();
    await next.open(seen);
    expect(seen.images[0]?.tables.get('t')?.rows.map(({ key }) => key)).toEqual(['a']);
    await Promise.all([old.close(), next.close()]);
  });

  test('reports a conflict to a leader that does not know the newest commit, instead of overwriting it', async () => {
    const prefix = engines.newPrefix();
    const fence = await engines.seize(prefix);
    const [one, two] = [engines.engineAt(prefix, () => fence), engines.engineAt(prefix, () => fence)];
    await one.open(new Recorder());
    await two.open(new Recorder());
    // The second write to arrive does not know of the first.
    const attempts = await Promise.allSettled([one.append([put('a')]), two.append([put('b')])]);
    const refused = attempts.filter(({ status }) => status === 'rejected');
    expect(refused).toMatchObject([{ reason: { code: 'STATE_CONFLICT' } }]);
    await Promise.all([one.catchUp(), two.catchUp()]);
    expect(await two.append([put('c')])).toBeGreaterThan(0);
    await Promise.all([one.close(), two.close()]);
  });

  test('reads the whole state again if the changes that a follower lacks were compacted', async () => {
    const prefix = engines.newPrefix();
    const fence = await engines.seize(prefix);
    const leader = engines.engineAt(prefix, () => fence);
    await leader.open(new Recorder());
    await leader.append([put('gone')]);
    let release: () => void = () => undefined;
    class LateClient extends EtcdClient {
      override watch(...args: Parameters<EtcdClient['watch']>) {
        const [{ startRevision }] = args;
        if (startRevision !== first) return super.watch(...args);
        release = () => void super.watch(...args);
        return () => undefined;
      }
    }
    const { header } = await engines.newClient().range({ key: 'x' });
    const first = (header?.revision ?? 0) + 1;
    const client = new LateClient({ addresses: cluster.addresses }, runtime);
    const late = new EtcdEngine({
      ...runtime,
      client,
      keys: etcdKeys(prefix),
      fence: () => undefined,
      hasLeader: () => true,
      onDeposed: () => undefined,
    });
    const seen = new Recorder();
    await late.open(seen);
    await leader.append([{ op: 'delete', table: 't', key: 'gone' }]);
    const newest = await leader.append([put('left')]);
    const compaction = { method: 'POST', body: JSON.stringify({ revision: `${newest}` }) };
    expect((await fetch(`http://${cluster.addresses[0]}/v3/kv/compaction`, compaction)).ok).toBe(true);
    release();
    await seen.until(() => seen.images.length === 2);
    expect(seen.images[1]).toMatchObject({ index: newest });
    expect(seen.images[1]?.tables.get('t')?.rows.map(({ key }) => key)).toEqual(['left']);
    const next = await leader.append([put('more')]);
    await seen.until(() => seen.commits.length === 1);
    expect(seen.commits).toMatchObject([{ index: next }]);
    await Promise.all([leader.close(), late.close()]);
  });

  test('keeps a commit that the leader makes while it reads the whole state again', async () => {
    const prefix = engines.newPrefix();
    const client = engines.newClient();
    const watch = jest.spyOn(client, 'watch');
    const { engine, sink } = await engines.leaderAt(prefix, { client });
    await engine.append([put('a')]);
    Object.assign(sink, { prepare: () => engine.append([put('b')]) });
    const compacted = { created: false, canceled: true, compactRevision: 1, fragment: false, events: [] };
    watch.mock.calls[0]?.[1].onResponse(compacted as never);
    await eventually(() => expect(watch).toHaveBeenCalledTimes(2));
    expect(sink.images).toHaveLength(1);
    await engine.append([put('c')]);
    expect(sink.rows).toEqual({ a: '1', b: '1', c: '1' });
    await engine.close();
  });

  test('refuses a prefix of a newer version, and says what to do', async () => {
    const prefix = engines.newPrefix();
    const client = engines.newClient();
    const put_ = { put: { key: etcdKeys(prefix).format, value: 'steppe-state 3' } };
    await client.txn({ compare: [], success: [put_], failure: [] });
    client.close();
    const engine = engines.engineAt(prefix, () => undefined);
    await expect(engine.open(new Recorder())).rejects.toThrow(
      `etcd's key ${prefix}/format holds "steppe-state 3": a newer version of Steppe or something else uses this prefix; upgrade, or set another prefix`,
    );
    await engine.close();
  });

  test('names members that do not respond, within the deadline', async () => {
    const client = new EtcdClient({ addresses: ['127.91.1.200:2379', '127.91.1.201:2379'] }, runtime);
    await expect(client.range({ key: 'a' }, { timeoutMs: 300 })).rejects.toMatchObject({
      code: 'STATE_ENGINE_UNAVAILABLE',
      message: expect.stringMatching(/^etcd at 127\.91\.1\.200:2379, 127\.91\.1\.201:2379 is not responding: /),
    });
    client.close();
  });
});
