import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { createTempDirectory } from '@steppe/testing';
import { unpackTar, packTar } from 'modern-tar';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { createEtcdState } from '../engine/etcd/create-etcd-state.js';
import { LmdbEngine } from '../engine/lmdb/lmdb-engine.js';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import type { StateEngine } from '../engine/state-engine.js';
import { EngineStateStore } from '../store/state-store.js';
import { storedRows } from '../store/state-image.js';
import { defineTable, type Table } from '../table/table.js';
import { BUILT_IN_TABLES } from '../tables/built-in-tables.js';
import { EtcdCluster, HAS_ETCD } from '../testing/etcd-cluster.js';
import { inspectState, restoreState, saveState } from './state-snapshots.js';

interface Row {
  readonly id: string;
  readonly text: string;
  readonly createIndex: number;
  readonly modifyIndex: number;
}
const LEFT = defineTable<Row>({ name: 'left', key: ({ id }) => id });
const RIGHT = defineTable<Row>({ name: 'right', key: ({ id }) => id });
const runtime = { clock: new SystemClock(), logger: silentLogger, metrics: noMetrics, random: new SystemRandom() };

async function storeOn(engine: StateEngine, tables: readonly Table[] = [LEFT, RIGHT]): Promise<EngineStateStore> {
  const store = new EngineStateStore({ tables }, { engine, ...runtime });
  await store.start();
  return store;
}
async function filled(store: EngineStateStore): Promise<void> {
  for (let i = 0; i < 30; i += 1) {
    await store.transact((tx) => {
      tx.put(LEFT, { id: `l${i % 20}`, text: `ä "${i}"\n` });
      if (i % 3 === 0) tx.put(RIGHT, { id: `r${i}`, text: '' });
      tx.delete(RIGHT, `r${i - 6}`);
    });
  }
}
async function saved(store: EngineStateStore): Promise<Buffer> {
  const out = new PassThrough();
  const [content] = await Promise.all([buffer(out), saveState(store, out)]);
  return content;
}
/** Splits into chunks of odd sizes, as a network does. */
function* pieces(content: Buffer): Generator<Buffer> {
  for (let at = 0, size = 1; at < content.length; at += size, size = (size * 7) % 1_000 || 1) {
    yield content.subarray(at, at + size);
  }
}
const streamOf = (content: Buffer) => Readable.from(pieces(content));

interface Files {
  readonly meta: Buffer;
  readonly state: Buffer;
  readonly sums: Buffer;
}

/** The files of a snapshot. */
async function readFiles(content: Buffer): Promise<Files> {
  const files = await unpackTar(gunzipSync(content));
  const [meta, state, sums] = files.map(({ data }) => Buffer.from(data ?? []));
  expect(files.map(({ header }) => header.name)).toEqual(['meta.json', 'state.bin', 'SHA256SUMS']);
  return { meta, state, sums } as Files;
}

/** Packs a snapshot again with changed files. */
const altered = (change: (files: Files) => Partial<Files>) => async (content: Buffer) => {
  const before = await readFiles(content);
  const { meta, state, sums } = { ...before, ...change(before) };
  const entries = Object.entries({ 'meta.json': meta, 'state.bin': state, SHA256SUMS: sums });
  return gzipSync(await packTar(entries.map(([name, body]) => ({ header: { name, size: body.length }, body }))));
};

const replaced = (file: Buffer, text: string, by: string): Buffer =>
  Buffer.from(file.toString('latin1').replace(text, by), 'latin1');

const directory = createTempDirectory();
const cluster = new EtcdCluster({ network: '127.91.3' });
beforeAll(() => (HAS_ETCD ? cluster.start() : undefined));
afterAll(async () => {
  await cluster.stop();
});

const engines = [
  ['memory', async () => ({ engine: new MemoryEngine(), stop: async () => undefined })],
  ['lmdb', async () => ({ engine: new LmdbEngine({ folder: directory }, runtime), stop: async () => undefined })],
  ...(HAS_ETCD
    ? [
        [
          'etcd',
          async () => {
            const options = { addresses: cluster.addresses, prefix: '/p', serverId: 'a', rpcAddress: () => 'a:1' };
            const { engine, leadership } = createEtcdState(options, runtime);
            return { engine, leadership, stop: () => leadership.stop() };
          },
        ] as const,
      ]
    : []),
] as const;

describe('a snapshot', () => {
  test.each(engines)('restores the whole state with its indexes on %s', async (_, create) => {
    const source = await storeOn(new MemoryEngine());
    await filled(source);
    const content = await saved(source);
    const made = await create();
    const store = await storeOn(made.engine);
    if ('leadership' in made) {
      const leads = new Promise<void>((resolve) => made.leadership.onDidChange((is) => is && resolve()));
      await made.leadership.start();
      await leads;
    }
    await store.transact((tx) => tx.put(LEFT, { id: 'before', text: 'goes' }));
    const before = store.index;
    const index = await restoreState(store, streamOf(content));
    expect(index).toBeGreaterThan(Math.max(before, source.index));
    expect(store.index).toBe(index);
    for (const table of [LEFT, RIGHT]) {
      expect(store.snapshot().rows(table)).toEqual(source.snapshot().rows(table));
      expect(store.snapshot().tableIndex(table)).toBe(index);
    }
    const again = await saved(store);
    expect((await inspectState(streamOf(again))).tables.map(({ name, rows }) => [name, rows])).toEqual([
      ['left', 20],
      ['right', 2],
    ]);
    expect((await store.transact((tx) => tx.put(LEFT, { id: 'l1', text: '' }))).index).toBeGreaterThan(index);
    await made.stop();
    await store.stop();
  });

  test.each(engines.slice(0, 2))(
    'is restored step by step on %s, and reads see either state entirely',
    async (_, create) => {
      const source = await storeOn(new MemoryEngine());
      const text = 'x'.repeat(1_000);
      await source.transact((tx) => {
        for (let i = 0; i < 500; i += 1) tx.put(i % 2 === 0 ? LEFT : RIGHT, { id: `${i}`, text });
      });
      const content = await saved(source);
      const { engine } = await create();
      const store = await storeOn(engine);
      await store.transact((tx) => tx.put(LEFT, { id: 'before', text: '' }));
      const before = store.index;
      const restored = restoreState(store, streamOf(content));
      const seen = new Map<number, Set<number>>();
      const read = () => {
        const snapshot = store.snapshot();
        const counts = seen.get(snapshot.index) ?? new Set();
        seen.set(snapshot.index, counts.add(snapshot.count(LEFT) + snapshot.count(RIGHT)));
        reading = setImmediate(read);
      };
      let reading = setImmediate(read);
      const index = await restored;
      clearImmediate(reading);
      expect(seen.get(before)?.size).toBe(1);
      seen.delete(before);
      expect([...seen.values()].flatMap((counts) => [...counts])).toEqual(seen.size === 0 ? [] : [500]);
      await engine.catchUp();
      expect(store.index).toBe(index);
      expect(store.snapshot().rows(RIGHT)).toEqual(source.snapshot().rows(RIGHT));
      await store.stop();
    },
  );

  test('that contains an unusable row leaves the stored state as it was', async () => {
    const picky = { ...LEFT, codec: { ...LEFT.codec, decode: (text: string) => checked(LEFT.codec.decode(text)) } };
    const checked = <T extends { readonly id: string }>(row: T): T => {
      if (row.id === 'l9') throw new Error('no nines');
      return row;
    };
    const source = await storeOn(new MemoryEngine());
    await filled(source);
    const place = join(directory, 'picky');
    const store = await storeOn(new LmdbEngine({ folder: place }, runtime), [picky]);
    await store.transact((tx) => tx.put(picky, { id: 'before', text: '' }));
    const rows = store.snapshot().rows(picky);
    await expect(restoreState(store, streamOf(await saved(source)))).rejects.toMatchObject({
      code: 'STATE_ROW_INVALID',
    });
    expect(store.snapshot().rows(picky)).toBe(rows);
    await store.stop();
    const again = await storeOn(new LmdbEngine({ folder: place }, runtime), [picky]);
    expect(again.snapshot().rows(picky)).toEqual(rows);
    await again.stop();
  });

  test('has the same summary when it is read as when it was written', async () => {
    const store = await storeOn(new MemoryEngine());
    await filled(store);
    const made = { term: 7, createdMs: 1_234_567_890_123 };
    const out = new PassThrough();
    const [content, summary] = await Promise.all([buffer(out), saveState(store, out, { made })]);
    expect(await inspectState(streamOf(content))).toEqual(summary);
    const { state } = await readFiles(content);
    expect(summary).toEqual({
      version: 2,
      id: '7-31-1234567890123',
      index: 31,
      ...made,
      tables: [
        { name: 'left', index: 31, rows: 20, bytes: expect.any(Number) },
        { name: 'right', index: store.snapshot().tableIndex(RIGHT), rows: 2, bytes: expect.any(Number) },
      ],
      bytes: state.length,
      sha256: createHash('sha256').update(state).digest('hex'),
    });
    const rows = summary.tables.reduce((sum, { bytes }) => sum + bytes, 0);
    expect(state.length - rows).toBeLessThan(250);
  });

  test('is an archive with the files that the tools of Nomad read', async () => {
    const store = await storeOn(new MemoryEngine());
    await filled(store);
    const { meta, state, sums } = await readFiles(await saved(store));
    expect(JSON.parse(meta.toString())).toMatchObject({ Version: 1, Index: 31, Size: state.length });
    const sumOf = (file: Buffer): string => createHash('sha256').update(file).digest('hex');
    expect(sums.toString()).toBe(`${sumOf(meta)}  meta.json\n${sumOf(state)}  state.bin\n`);
    // An empty map, then a type and a string for each record.
    expect([state[0], state[2]]).toEqual([0x80, 0xdb]);
  });

  test('includes tables that are not declared here', async () => {
    const source = await storeOn(new MemoryEngine());
    await filled(source);
    const store = await storeOn(new MemoryEngine(), [LEFT]);
    await restoreState(store, streamOf(await saved(source)));
    const onwards = await storeOn(new MemoryEngine());
    await restoreState(onwards, streamOf(await saved(store)));
    expect(onwards.snapshot().rows(RIGHT)).toEqual(source.snapshot().rows(RIGHT));
  });

  test.each([
    ['is cut off', (content: Buffer) => content.subarray(0, -1), ''],
    ['has lost its second half', (content: Buffer) => content.subarray(0, content.length / 2), ''],
    [
      'was altered',
      altered(({ state }) => ({ state: replaced(state, '"l3"', '"x3"') })),
      'the checksum does not match',
    ],
    [
      'has another description',
      altered(({ meta }) => ({ meta: replaced(meta, '31', '32') })),
      'the checksum does not match',
    ],
    ['has no checksums', altered(() => ({ sums: Buffer.alloc(0) })), 'the checksum does not match'],
    ['ends within a row', altered(({ state }) => ({ state: state.subarray(0, -1) })), 'it is truncated'],
    [
      'is one of Nomad',
      altered(({ state }) => ({ state: replaced(state, '\u00db', '\u0081') })),
      'not a Steppe snapshot',
    ],
    [
      'is of a later version',
      altered(({ state }) => ({ state: replaced(state, '"version":2', '"version":3') })),
      'its version is 3',
    ],
    ['has a corrupt row', altered(({ state }) => ({ state: replaced(state, '[0,"l3",', '[0,"l3"-') })), 'corrupt'],
    [
      'has a corrupt header',
      altered(({ state }) => ({ state: replaced(state, '"left"', '"LEFT"') })),
      'the header is corrupt',
    ],
    ['has a row without a key', altered(({ state }) => ({ state: replaced(state, '"l3"', '""  ') })), 'corrupt'],
    ['is something else', () => Buffer.from('hello\n'), 'not a Steppe snapshot'],
    ['is empty', () => Buffer.alloc(0), 'it is truncated'],
  ])('is refused if it %s, and nothing is changed', async (_, alter, reason) => {
    const store = await storeOn(new MemoryEngine());
    await filled(store);
    const before = store.index;
    const content = await alter(await saved(store));
    await expect(restoreState(store, streamOf(content))).rejects.toMatchObject({
      code: 'STATE_SNAPSHOT_INVALID',
      message: expect.stringContaining(reason),
    });
    expect(store.index).toBe(before);
  });
});

/** A row without empty values, whose representation differs between versions. */
function shown(row: readonly unknown[]): readonly unknown[] {
  const content = JSON.parse(String(row[4]), (_, value: unknown) => {
    const isEmpty = typeof value === 'object' && value !== null && Object.keys(value).length === 0;
    return isEmpty || [null, 0, '', false].includes(value as null) ? undefined : value;
  }) as object;
  return [...row.slice(0, 4), content];
}

describe('a snapshot in the first format', () => {
  const first = readFileSync(new URL('first-format.txt', import.meta.url), 'utf8');

  test('is restored completely', async () => {
    const store = await storeOn(new MemoryEngine(), BUILT_IN_TABLES);
    expect(await restoreState(store, streamOf(Buffer.from(first)))).toBeGreaterThan(0);
    const rows = first.split('\n').slice(1, -2);
    expect(rows.length).toBeGreaterThan(10);
    const header = JSON.parse(first.split('\n', 1)[0] ?? '') as {
      readonly tables: readonly { readonly name: string }[];
    };
    const positions = new Map(header.tables.map(({ name }, i) => [name, i]));
    const restored = Array.from(store.snapshot().tables()).flatMap((data) =>
      Array.from(storedRows(data), ({ key, createIndex, modifyIndex, value }) =>
        shown([positions.get(data.table.name), key, createIndex, modifyIndex, value]),
      ),
    );
    const written = rows.map((line) => shown(JSON.parse(line) as readonly unknown[]));
    const byRow = (all: readonly (readonly unknown[])[]) =>
      all.toSorted((a, b) => (JSON.stringify(a.slice(0, 2)) < JSON.stringify(b.slice(0, 2)) ? -1 : 1));
    // Rows may have gained fields since.
    expect(byRow(restored)).toMatchObject(byRow(written));
  });

  test.each([
    ['is cut off', (text: string) => text.slice(0, -1), 'it is truncated'],
    ['has lost its last line', (text: string) => text.replace(/\{"sha256".*\n/, ''), 'it is truncated'],
    ['was altered', (text: string) => text.replace('"raw_exec', '"xaw_exec'), 'the checksum does not match'],
    ['has lost a row', (text: string) => text.replace(/\n\[.*\n/, '\n'), 'the checksum does not match'],
    ['has something added', (text: string) => `${text}[]\n`, 'there is data after the checksum'],
    ['has a corrupt row', (text: string) => text.replace(/\[0,("[^"]+"),\d+/, '[0,$1,-1'), 'a row is corrupt'],
  ])('is refused if it %s', async (_, alter, reason) => {
    await expect(inspectState(streamOf(Buffer.from(alter(first))))).rejects.toMatchObject({
      code: 'STATE_SNAPSHOT_INVALID',
      message: expect.stringContaining(reason),
    });
  });
});
