// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { RecordingLogger, skipUnless } from '@steppe/testing';
import { stateError } from '../../errors.js';
import { EtcdCluster, HAS_ETCD } from '../../testing/etcd-cluster.js';
import { EtcdEngines, put, runtime } from '../../testing/etcd-engines.js';
import { leaderOf, NoteServer, until } from '../../testing/note-server.js';
import { EtcdClient } from './etcd-client.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const cluster = new EtcdCluster({ network: '127.91.8' });
const engines = new EtcdEngines(cluster);
beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(() => engines.stop());

const imageOf = (rows: Readonly<Record<string, string>>) => ({
  index: 3,
  tables: new Map([
    [
      't',
      {
        index: 3,
        rows: Object.entries(rows).map(([key, value]) => ({ key, value, createIndex: 1, modifyIndex: 2 })),
      },
    ],
  ]),
});

/** Replays each write when the test says so, like a delayed attempt from a paused member. */
class RepeatingClient extends EtcdClient {
  readonly #writes: (() => Promise<unknown>)[] = [];

  override txn(...args: Parameters<EtcdClient['txn']>) {
    this.#writes.push(() => super.txn(...args));
    return super.txn(...args);
  }

  async repeat(): Promise<void> {
    for (const write of this.#writes) await write();
  }
}

suite('etcd that executes writes again later', () => {
  test('never loses, restores or reverts a row, whatever was written', async () => {
    const prefix = engines.newPrefix();
    const client = new RepeatingClient({ addresses: cluster.addresses }, runtime);
    const { engine, sink } = await engines.leaderAt(prefix, { client });
    await engine.append([put('before'), put('r1', 'before')]);
    const rows = Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`r${i}`, 'restored']));
    await engine.replace(imageOf(rows));
    await engine.append([put('r1', 'changed'), { op: 'delete', table: 't', key: 'r2' }]);
    await client.repeat();
    await engine.replace(imageOf(rows));
    await engine.append([put('r1', 'changed again')]);
    await client.repeat();
    const { engine: next, sink: seen } = await engines.openedAt(prefix);
    expect(Object.keys(seen.rows)).toHaveLength(300);
    expect(seen.rows).toEqual({ ...rows, r1: 'changed again' });
    expect(sink.rows).toEqual(seen.rows);
    await Promise.all([engine.close(), next.close()]);
  });

  test('completes a replacement after an interrupted one, and deletes the rows of that one', async () => {
    const prefix = engines.newPrefix();
    class FailingClient extends EtcdClient {
      left = 3;
      override txn(...args: Parameters<EtcdClient['txn']>) {
        this.left -= 1;
        if (this.left === 0) return Promise.reject(new Error('cut short'));
        return super.txn(...args);
      }
    }
    const client = new FailingClient({ addresses: cluster.addresses }, runtime);
    const { engine, sink } = await engines.leaderAt(prefix, { client });
    const rows = Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`r${i}`, 'new']));
    await expect(engine.replace(imageOf(rows))).rejects.toThrow('cut short');
    await engine.append([put('old')]);
    expect(sink.rows).toEqual({ old: '1' });
    await engine.replace(imageOf({ left: '' }));
    const all = await engines.newClient().range({ key: `${prefix}/state/`, rangeEnd: `${prefix}/state0` });
    expect(all.kvs.map(({ key }) => key.toString().replace(/\d+/, ''))).toEqual([
      expect.stringMatching(/head$/),
      expect.stringMatching(/left$/),
    ]);
    await engine.close();
  });
});

suite('a server with a slow etcd', () => {
  test('reads smaller pages when the usual ones time out', async () => {
    class SlowClient extends EtcdClient {
      override async range(...args: Parameters<EtcdClient['range']>) {
        if ((args[0].limit ?? 0) > 50) throw stateError({ code: 'STATE_ENGINE_UNAVAILABLE' }, 'no progress');
        return super.range(...args);
      }
    }
    const prefix = engines.newPrefix();
    const { engine: leader } = await engines.leaderAt(prefix);
    const rows = Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`r${i}`, 'restored']));
    await leader.replace(imageOf(rows));
    const client = new SlowClient({ addresses: cluster.addresses }, runtime);
    const { engine, sink } = await engines.openedAt(prefix, undefined, { client });
    expect(sink.rows).toEqual(rows);
    await Promise.all([leader.close(), engine.close()]);
  });

  test('reads a replaced state without waiting for its watch', async () => {
    const prefix = engines.newPrefix();
    const { engine: leader } = await engines.leaderAt(prefix);
    const client = Object.assign(engines.newClient(), { watch: () => () => undefined });
    const { engine, sink } = await engines.openedAt(prefix, undefined, { client });
    await leader.replace(imageOf({ a: 'restored' }));
    await engine.catchUp();
    expect(sink.rows).toEqual({ a: 'restored' });
    await Promise.all([leader.close(), engine.close()]);
  });
});

suite('a state with large rows', () => {
  const large = 'x'.repeat(600_000);
  const count = 130;

  test('is read in pages that fit, also by a server that is far behind', async () => {
    const prefix = engines.newPrefix();
    const { engine: leader } = await engines.leaderAt(prefix);
    // This server receives nothing until everything is written.
    let release: () => void = () => undefined;
    class LateClient extends EtcdClient {
      override watch(...args: Parameters<EtcdClient['watch']>) {
        let stop: () => void = () => undefined;
        release = () => (stop = super.watch(...args));
        return () => stop();
      }
    }
    const late = new LateClient({ addresses: cluster.addresses }, runtime);
    const follower = await engines.openedAt(prefix, () => undefined, { client: late });
    const behindAt = runtime.clock.monotonic();
    for (let i = 0; i < count; i += 1) await leader.append([put(`k${i}`, large)]);
    // etcd responds all this time, but its data does not arrive here.
    expect(follower.engine.ageMs).toBeGreaterThan(runtime.clock.monotonic() - behindAt - 1_500);
    release();
    await follower.sink.until(() => follower.sink.commits.length === count);
    await until(() => follower.engine.ageMs < 1_500);
    const { engine: next, sink } = await engines.openedAt(prefix);
    expect(Object.values(sink.rows).filter((value) => value === large)).toHaveLength(count);
    expect(follower.sink.images).toHaveLength(1);
    await Promise.all([leader.close(), follower.engine.close(), next.close()]);
  });
});

suite('etcd after a restore from a backup', () => {
  const own = new EtcdCluster({ network: '127.91.9' });
  beforeAll(() => own.start());
  afterAll(() => own.stop());

  test('makes all servers read its older state, and accepts writes', async () => {
    const logger = new RecordingLogger();
    const options = { prefix: '/restored', addresses: own.addresses, leaseSeconds: 2, logger };
    const servers = await Promise.all(['a', 'b'].map((id) => new NoteServer(id, options).start()));
    const write = async (id: string): Promise<void> => {
      // Refused while etcd restarts.
      for (;;) {
        await until(() => leaderOf(servers) !== undefined);
        if (
          await leaderOf(servers)
            ?.note(id, id)
            .then(
              () => true,
              () => false,
            )
        )
          return;
      }
    };
    await write('kept');
    await own.backUp();
    for (let i = 0; i < 20; i += 1) await write(`lost${i}`);
    await until(() => servers.every((server) => server.noteText('lost19') !== ''));
    await own.restore();
    await write('after');
    await until(() => servers.every((server) => server.noteText('after') !== '' && server.noteText('lost19') === ''));
    expect(servers.map((server) => server.noteText('kept'))).toEqual(['kept', 'kept']);
    expect(logger.lines).toContainEqual(
      expect.objectContaining({ fields: { reason: 'etcd was restored from a backup or recreated' } }),
    );
    // The new revisions also apply to the leader.
    const [first] = servers.splice(servers.indexOf(leaderOf(servers) as NoteServer), 1);
    await first?.stop();
    await write('last');
    await Promise.all(servers.map((server) => server.stop()));
  });
});
