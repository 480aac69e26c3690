import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { GrpcStatus } from '@steppe/runtime/grpc/internal';
import { RecordingLogger, skipUnless } from '@steppe/testing';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { EtcdEngines, put } from '../../testing/etcd-engines.js';
import { until } from '../../testing/note-server.js';
import { grpcCodeOf } from './etcd-client.js';
import { etcdKeys } from './etcd-keys.js';

const QUOTA_BYTES = 16 * 1_024 * 1_024;
const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.11', flags: [`--quota-backend-bytes=${QUOTA_BYTES}`] });
const engines = new EtcdEngines(cluster);
beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(() => engines.stop());

suite('disk space of etcd', () => {
  test('is not used up by history, although servers that are behind keep what they need', async () => {
    const prefix = engines.newPrefix();
    const client = engines.newClient();
    const { engine } = await engines.leaderAt(prefix, { space: { historyMs: 50, checkMs: 20 } });
    const isThere = async (revision: number): Promise<boolean> => {
      const request = client.range({ key: 'x', revision });
      return request.then(
        () => true,
        (error: unknown) => {
          expect(grpcCodeOf(error)).toBe(GrpcStatus.outOfRange);
          return false;
        },
      );
    };
    const first = await engine.append([put('a')]);
    // A watch for the needed revision starts at this one.
    const before = await engine.append([put('a')]);
    const needed = await engine.append([put('a')]);
    const hold = { key: `${etcdKeys(prefix).holds}somebody`, value: `${needed}` };
    await client.txn({ compare: [], success: [{ put: hold }], failure: [] });
    const last = await engine.append([put('a')]);
    while (await isThere(first)) await engine.append([put('a')]);
    for (let i = 0; i < 20; i += 1) {
      await engine.append([put('a')]);
      expect(await isThere(before)).toBe(true);
    }
    await client.txn({ compare: [], success: [{ deleteRange: { key: hold.key } }], failure: [] });
    while (await isThere(last)) await engine.append([put('a')]);
    await engine.close();
  });

  test('keeps a reserve, and is there again after a single deletion', async () => {
    const space = { quotaBytes: 2 ** 20, reserveBytes: QUOTA_BYTES - 2 ** 20, historyMs: 50, checkMs: 20 };
    const { engine } = await engines.leaderAt(engines.newPrefix(), { space });
    const keys = ['a', 'b', 'c'];
    for (const key of keys) await engine.append([put(key, 'x'.repeat(500_000))]);
    await until(() => engine.shortage !== undefined);
    expect(engine.trouble).toMatchObject({ code: 'ETCD_FULL', isWritable: true });
    const rows = [{ key: 'a', value: 'x'.repeat(QUOTA_BYTES), createIndex: 1, modifyIndex: 1 }];
    await expect(engine.replace({ index: 1, tables: new Map([['t', { index: 1, rows }]]) })).rejects.toThrow('no room');
    await engine.append(keys.map((key) => ({ op: 'delete', table: 't', key })));
    await until(() => engine.shortage === undefined);
    await engine.close();
  });

  test('is freed when it has run out, by a server that starts meanwhile', async () => {
    const prefix = engines.newPrefix();
    const space = { quotaBytes: QUOTA_BYTES, checkMs: 20 };
    const { engine: first } = await engines.leaderAt(prefix, { space: { ...space, historyMs: 0 } });
    const large = 'x'.repeat(500_000);
    const fill = async (): Promise<never> => {
      for (;;) await first.append([put('a', large)]);
    };
    await expect(fill()).rejects.toMatchObject({ code: 'STATE_STORAGE_FAILED' });
    await until(() => first.trouble?.isWritable === false);
    expect(first.trouble).toEqual({ code: 'ETCD_FULL', message: 'etcd is full and rejects writes', isWritable: false });
    await first.close();
    const logger = new RecordingLogger();
    // There is no leader, because no server could become one.
    const deps = { space: { ...space, historyMs: 50 }, hasLeader: () => false, logger };
    const { engine: next } = await engines.openedAt(prefix, () => undefined, deps);
    await until(() => logger.messages('info').includes('freed space in etcd, which accepts writes again'));
    expect(next.trouble).toBeUndefined();
    const { engine: leader, sink } = await engines.leaderAt(prefix);
    await leader.append([put('b', 'there is room')]);
    expect(sink.rows).toEqual({ a: large, b: 'there is room' });
    await Promise.all([next.close(), leader.close()]);
  });
});
