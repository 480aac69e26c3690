import { afterEach, describe, expect, test } from '@jest/globals';
import { MetricsRegistry } from '@steppe/runtime';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/runtime/simulation';
import { createTempDirectory } from '@steppe/testing';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Mutation } from '../change/commit.js';
import { readPut } from '../engine/etcd/etcd-rows.js';
import { LmdbEngine } from '../engine/lmdb/lmdb-engine.js';
import { openLmdb } from '../engine/lmdb/lmdb-storage.js';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import type { StateEngine } from '../engine/state-engine.js';
import { restoreState, saveState } from '../snapshot/state-snapshots.js';
import { ACL_TOKENS, ONE_TIME_TOKENS } from '../tables/acl.js';
import { BUILT_IN_TABLES } from '../tables/built-in-tables.js';
import { JOBS } from '../tables/jobs.js';
import { NODES } from '../tables/nodes.js';
import { SIGNING_KEYS } from '../tables/signing-keys.js';
import { imagePieces } from './state-image.js';
import { EngineStateStore } from './state-store.js';

const directory = createTempDirectory();
const stores: EngineStateStore[] = [];
afterEach(() => Promise.all(stores.splice(0).map((store) => store.stop())));

async function open(engineWith: (logger: RecordingLogger) => StateEngine = () => new MemoryEngine()) {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const engine = engineWith(logger);
  const metrics = new MetricsRegistry({ prefix: 'nomad' }, { clock });
  const store = new EngineStateStore({ tables: BUILT_IN_TABLES }, { engine, clock, logger, metrics });
  await store.start();
  stores.push(store);
  return {
    store,
    /** Writes as another server would. */
    write: (table: string, key: string, value: string) =>
      engine.append([{ op: 'put', table, key, value, createIndex: 0 } satisfies Mutation]),
    errors: () => logger.lines.filter(({ level }) => level === 'error').map(({ fields }) => fields),
    gauge: () => metrics.cumulative().gauges.find(({ name }) => name === 'nomad.state.unreadable_rows')?.value,
  };
}

const job = (id: string) => ({ namespace: 'default', id, version: 0, status: 'running' });
const storedValues = (store: EngineStateStore, table: string): readonly string[] =>
  [...imagePieces(store.snapshot())].flatMap((piece) =>
    piece.table === table ? piece.rows.map(({ value }) => value) : [],
  );

describe('an unreadable row', () => {
  test.each(BUILT_IN_TABLES.map(({ name }) => name))('of %s is reported, and survives a snapshot', async (name) => {
    const { store, write, errors, gauge } = await open();
    const values = ['', '{"ID":"k', 'null', '7', '[]', '{}', '{"format":2,"row":{}}'];
    // A row with other fields counts as that of an extension whose table has the former name.
    if (name.startsWith('steppe.')) values.pop();
    for (const [i, value] of values.entries()) await write(name, `k${i}`, value);
    expect(errors()).toEqual(values.map((_, i) => ({ table: name, key: `k${i}`, error: expect.any(String) })));
    expect(gauge()).toBe(values.length);
    const out = new PassThrough();
    const [saved] = await Promise.all([buffer(out), saveState(store, out)]);
    const other = await open();
    await restoreState(other.store, Readable.from([saved]));
    expect([storedValues(other.store, name), other.gauge()]).toEqual([values, values.length]);
  });

  test('is copied before it is overwritten or deleted', async () => {
    const { store, write, gauge } = await open();
    const created = await write('jobs', 'default/a', 'first');
    await write('jobs', 'default/b', 'second');
    await store.transact((tx) => tx.put(JOBS, job('a')));
    expect((await store.transact((tx) => tx.delete(JOBS, 'default/b'))).value).toBe(true);
    expect([store.snapshot().rows(JOBS), gauge()]).toMatchObject([[{ id: 'a', createIndex: created }], 0]);
    const copies = storedValues(store, 'discarded_rows').map((text) => JSON.parse(text) as { row: { value: string } });
    expect(copies.map(({ row }) => row.value).toSorted()).toEqual(['first', 'second']);
  });

  test('is one that takes the unique value of another, and its reason quotes no secret', async () => {
    const { store, write, errors } = await open();
    for (const accessorId of ['a', 'b'])
      await write('one_time_tokens', accessorId, JSON.stringify({ accessorId, digest: 'same' }));
    const token = {
      AccessorID: 't',
      SecretID: ['hunter2'],
      Type: '',
      Policies: null,
      Roles: null,
      ExpirationTime: null,
    };
    await write(ACL_TOKENS.name, 't', JSON.stringify(token));
    await write('namespaces', 'n', '{"Name":"n","Capabilities":"hunter2"}');
    expect(store.snapshot().rows(ONE_TIME_TOKENS)).toMatchObject([{ accessorId: 'a' }]);
    expect(errors().map((fields) => fields['key'])).toEqual(['b', 't', 'n']);
    expect(JSON.stringify(errors())).not.toContain('hunter2');
  });

  test('in LMDB leaves the other rows readable, as does a corrupt log entry', async () => {
    const folder = join(directory, 'lmdb');
    const first = await open((logger) => new LmdbEngine({ folder }, { logger }));
    for (const id of ['a', 'b', 'c']) await first.store.transact((tx) => tx.put(JOBS, job(id)));
    await first.store.stop();
    const storage = await openLmdb(folder);
    await Promise.all([
      storage.rows.put('jobs/default/b', '\0\0'),
      storage.rows.put('stray', ''),
      storage.log.put(3, '[{'),
    ]);
    await storage.root.close();
    const { store, errors } = await open((logger) => new LmdbEngine({ folder }, { logger }));
    expect(store.snapshot().rows(JOBS)).toMatchObject([job('a'), job('c')]);
    expect(errors()).toMatchObject([{ key: 'stray' }, { index: 3 }, { table: 'jobs', key: 'default/b' }]);
    expect([store.commitsAfter(2), store.commitsAfter(3)?.length]).toEqual([undefined, 1]);
  });

  test('in etcd is passed on to its table, even without its indexes', () => {
    const stored = { key: Buffer.from('/rows/jobs/default/a'), value: Buffer.from('junk') };
    expect(readPut(stored as Parameters<typeof readPut>[0], '/rows/')).toMatchObject({ table: 'jobs', value: 'junk' });
  });
});

test('a root key that needs another state secret is an error, not an unreadable row', async () => {
  const { write } = await open();
  const key = { id: 'k', state: 'active', algorithm: 'RS256', publicKey: {}, privateKey: 'encrypted:AAAA' };
  await expect(write(SIGNING_KEYS.name, 'k', JSON.stringify(key))).rejects.toThrow('secret_file is not set');
});

test('a node gets the defaults of absent fields, keeps unknown ones, and is refused for a field of another type', async () => {
  const { store, write } = await open();
  const node = { id: 'n', status: 'ready', schedulingEligibility: 'eligible', resources: {}, reserved: {}, later: 1 };
  await write('nodes', 'n', JSON.stringify(node));
  const filled = store.snapshot().get(NODES, 'n') as object;
  expect(filled).toMatchObject({ events: [], meta: {}, resources: { networks: [] }, later: 1 });
  const random = new SeededRandom(1);
  for (const [field, value] of Object.entries(filled)) {
    if (['later', 'createIndex', 'modifyIndex'].includes(field)) continue;
    const others = ['text', 7, true].filter((other) => typeof other !== typeof value);
    await write('nodes', 'n', JSON.stringify({ ...node, [field]: others[Math.floor(random.next() * others.length)] }));
    expect(store.snapshot().unreadable(NODES).get('n')?.reason).toContain(`row.${field} must be`);
  }
});
