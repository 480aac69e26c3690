import { describe, expect, test } from '@jest/globals';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, SimClock, skipUnless } from '@steppe/testing';
import { open } from 'lmdb';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Mutation, StateImage } from '../../change/commit.js';
import { ENGINE_CONFORMANCE } from '../../testing/engine-conformance.js';
import { LmdbEngine } from './lmdb-engine.js';

const root = createTempDirectory();
let places = 0;
const newDir = () => join(root, `${(places += 1)}`);
const engineIn = (directory: string, logger = silentLogger) => new LmdbEngine({ folder: directory }, { logger });
const put = (key: string, value = '1'): Mutation => ({ op: 'put', table: 't', key, value, createIndex: 0 });

async function opened(engine: LmdbEngine) {
  const told: { image?: StateImage; commits: number[] } = { commits: [] };
  await engine.open({
    reset: (image) => (told.image = image),
    commit: ({ index }) => void told.commits.push(index),
  });
  return told;
}

describe('LmdbEngine conforms', () => {
  test.each(ENGINE_CONFORMANCE)('$title', async (conformance) => {
    const directory = newDir();
    await conformance.run({ create: () => engineIn(directory), isDurable: true, clock: new SystemClock() });
  });
});

describe('LmdbEngine', () => {
  test('keeps the end of the log across restarts, within its limits', async () => {
    const directory = newDir();
    const engine = engineIn(directory);
    await opened(engine);
    const large = 'x'.repeat(1_000_000);
    for (let i = 0; i < 12; i += 1) await engine.append([put(`k${i}`, large)]);
    await engine.close();
    const again = engineIn(directory);
    await opened(again);
    expect(again.tail(12)).toEqual([{ index: 13, mutations: [put('k11', large)] }]);
    expect(again.tail(6)?.map(({ index }) => index)).toEqual([7, 8, 9, 10, 11, 12, 13]);
    expect(again.tail(5)).toBeUndefined();
    await again.close();
  });

  test('detects a second process that writes to the same directory, before it does harm', async () => {
    const directory = newDir();
    const first = engineIn(directory);
    const second = engineIn(directory);
    await opened(first);
    const told = await opened(second);
    await first.append([put('a')]);
    await expect(second.append([put('b')])).rejects.toMatchObject({ code: 'STATE_CONFLICT' });
    await second.catchUp();
    expect(told.image).toMatchObject({ index: 2 });
    expect(await second.append([put('b')])).toBe(3);
    await second.close();
    await first.close();
  });

  test.each([
    ['appended', (engine: LmdbEngine) => engine.append([put('a')])],
    ['replaced the state', (engine: LmdbEngine) => engine.replace({ index: 7, tables: new Map() })],
  ])('writes nothing after a second process has %s since the newest log entry', async (_, interfere) => {
    const directory = newDir();
    const first = engineIn(directory);
    const second = engineIn(directory);
    await opened(first);
    await first.append([put('shared')]);
    const told = await opened(second);
    const index = await interfere(first);
    await expect(second.append([put('b')])).rejects.toMatchObject({ code: 'STATE_CONFLICT' });
    await second.catchUp();
    expect(told.image?.index).toBe(index);
    expect(told.image?.tables.get('t')?.rows.map(({ key }) => key) ?? []).not.toContain('b');
    await second.close();
    await first.close();
  });

  test('reports the latest sample of its disk', async () => {
    const folder = newDir();
    const engine = engineIn(folder);
    await opened(engine);
    rmSync(folder, { recursive: true });
    expect(engine.trouble).toBeUndefined();
    await eventually(() => expect(engine.trouble).toMatchObject({ isWritable: false }));
    await engine.close();
  });

  describe('after many rows', () => {
    async function filled() {
      const folder = newDir();
      const clock = new SimClock();
      const engine = new LmdbEngine({ folder }, { logger: silentLogger, clock });
      const told = await opened(engine);
      for (const value of ['x', 'y']) {
        await engine.append(Array.from({ length: 600 }, (_, i) => put(`k${i}`, value.repeat(1_500))));
      }
      return { folder, clock, engine, told };
    }

    skipUnless(
      test,
      process.platform === 'linux',
      'needs /proc',
    )('releases the pages of its file', async () => {
      const { folder, clock, engine } = await filled();
      const residentKib = (): number[] =>
        readFileSync('/proc/self/smaps', 'utf8')
          .split(`${folder}/state.mdb\n`)
          .slice(1)
          .map((map) => Number(/^Rss: +(\d+)/m.exec(map)?.[1]));
      const before = residentKib();
      expect(before).toHaveLength(1);
      await clock.advance(5_000);
      await engine.catchUp();
      expect(residentKib()[0]).toBeLessThan(before[0] ?? 0);
      expect(await engine.append([put('more')])).toBe(4);
      await engine.close();
      expect(residentKib()).toEqual([]);
    });

    test('does not replace a deleted file with an empty one', async () => {
      const { folder, clock, engine, told } = await filled();
      rmSync(folder, { recursive: true });
      await clock.advance(5_000);
      await engine.catchUp();
      expect(await engine.append([put('more')])).toBe(4);
      expect(told.commits).toEqual([2, 3, 4]);
      await engine.close();
    });
  });

  test('compacts a mostly unused file when opening it, and keeps all live data', async () => {
    const folder = newDir();
    const engine = engineIn(folder);
    await opened(engine);
    const large = 'x'.repeat(100_000);
    await engine.append(Array.from({ length: 100 }, (_, i) => put(`k${i}`, large)));
    await engine.replace({ index: 5, tables: new Map() });
    const index = await engine.append([put('left')]);
    await engine.close();
    const before = statSync(join(folder, 'state.mdb')).size;
    const logger = new RecordingLogger();
    const again = new LmdbEngine({ folder, compactFromBytes: 1_000_000 }, { logger });
    const { image } = await opened(again);
    expect(image?.index).toBe(index);
    expect(image?.tables.get('t')?.rows).toMatchObject([{ key: 'left' }]);
    expect(logger.lines).toMatchObject([{ level: 'info', message: 'state compacted' }]);
    expect(statSync(join(folder, 'state.mdb')).size).toBeLessThan(before / 4);
    expect(await again.append([put('more')])).toBe(index + 1);
    await again.close();
  });

  test('refuses a newer format and a foreign database with advice, and leaves them unchanged', async () => {
    const newer = newDir();
    mkdirSync(newer);
    const database = open({ path: join(newer, 'state.mdb'), noSubdir: true, maxDbs: 4, encoding: 'string' });
    await database.openDB({ name: 'meta', encoding: 'string' }).put('format', 'steppe-state 3');
    await database.close();
    await expect(opened(engineIn(newer))).rejects.toThrow(
      `${newer}/state.mdb holds "steppe-state 3"; a newer version of Steppe has written it: upgrade, or restore a snapshot into an empty directory`,
    );

    const other = newDir();
    mkdirSync(other);
    const foreign = open({ path: join(other, 'state.mdb'), noSubdir: true, encoding: 'string' });
    await foreign.put('somebody', 'else');
    await foreign.close();
    await expect(opened(engineIn(other))).rejects.toMatchObject({
      detail: { code: 'STATE_FORMAT_UNSUPPORTED', found: 'another database' },
    });
  });

  test('refuses a file that is not a database, and leaves it unchanged', async () => {
    const directory = newDir();
    mkdirSync(directory);
    writeFileSync(join(directory, 'state.mdb'), 'hello '.repeat(10_000));
    await expect(opened(engineIn(directory))).rejects.toMatchObject({ code: 'STATE_FORMAT_UNSUPPORTED' });
    expect(statSync(join(directory, 'state.mdb')).size).toBe(60_000);
  });
});
