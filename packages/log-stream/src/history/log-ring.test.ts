import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { createTempDirectory, SimClock } from '@steppe/testing';
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { LogHubImpl } from '../hub/log-hub-impl.js';
import { closeRings, createFeed, hubWith, readItems, ringIn, shown, type FeedSetup } from '../testing/feed-tools.js';
import { LogRing as Ring, type LogRing, type LogRingOptions } from './log-ring.js';

afterEach(closeRings);

const never = new AbortController().signal;

describe('LogRing', () => {
  let directory: string;
  let clock: SimClock;
  beforeEach(() => {
    directory = createTempDirectory();
    clock = new SimClock();
  });

  const start = (options: Partial<LogRingOptions> = {}): FeedSetup & { readonly history: LogRing } => {
    const history = ringIn(directory, clock, options);
    return { clock, history, hub: hubWith(clock, history) };
  };
  const files = (): string[] => readdirSync(directory).toSorted();
  const bytesOnDisk = (): number => files().reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
  const logMany = (setup: FeedSetup, from: number, to: number, filler = ''): void => {
    for (let i = from; i < to; i += 1) setup.hub.logger('').info(`${i}${filler}`);
  };

  test('records can be read in order as soon as they are logged', async () => {
    const run = start();
    logMany(run, 0, 1_000);
    expect(shown(await readItems(run))).toEqual(Array.from({ length: 1_000 }, (_, i) => `${i}`));
    await run.history.close();
  });

  test('starts beside files that it cannot read, and keeps them', async () => {
    const names = ['log-0000000000000001.ndjson', 'log-0000000000000002.ndjson'] as const;
    writeFileSync(join(directory, names[0]), '\0\0damaged\n');
    mkdirSync(join(directory, names[1]));
    const run = start({ maxAgeMs: 0 });
    logMany(run, 0, 2);
    expect(shown(await readItems(run)).slice(-2)).toEqual(['0', '1']);
    expect(files().slice(0, 2)).toEqual([`${names[0]}.unreadable`, names[1]]);
    await run.history.close();
  });

  test('keeps only the two newest files that it cannot read', async () => {
    const names = [1, 2, 3].map((n) => `log-000000000000000${n}.ndjson`);
    for (const name of names) writeFileSync(join(directory, name), '\0');
    await start().history.close();
    expect(files().slice(0, -1)).toEqual(names.slice(1).map((name) => `${name}.unreadable`));
  });

  test.each([
    ['zero-filled', '\0', ''],
    ['oversized', 'x', '\n'],
  ])('a last record that is %s loses no other record', async (_, filler, end) => {
    const options = { maxBytes: 2 ** 26 };
    const first = start(options);
    logMany(first, 0, 2);
    await first.history.close();
    appendFileSync(join(directory, files()[0] ?? ''), filler.repeat(5 * 2 ** 20) + end);
    const second = start(options);
    logMany(second, 2, 3);
    expect(shown(await readItems(second))).toEqual(['0', '1', '2']);
    await second.history.close();
  });

  test('a graceful restart leaves no gap, although numbers are skipped', async () => {
    const first = start();
    logMany(first, 0, 3);
    const seen = first.hub.nextSequence - 1;
    await first.history.close();
    await clock.advance(60_000);
    const second = start();
    logMany(second, 3, 5);
    expect(second.hub.nextSequence).toBeGreaterThan(seen + 3);
    expect(shown(await readItems(second))).toEqual(['0', '1', '2', '3', '4']);
    const resumed = await readItems(second, { start: { kind: 'sequence', sequence: seen + 1 } });
    expect(shown(resumed)).toEqual(['3', '4']);
    await second.history.close();
  });

  test('lost records are a gap after a crash, and no number is reused', async () => {
    const first = start();
    logMany(first, 0, 6);
    // Reading writes pending records first.
    await readItems(first);
    const seen = first.hub.nextSequence - 1;
    await clock.advance(10);
    // Simulates a crash: the ring is never closed, and its last line is cut off.
    const [name = ''] = files();
    const path = join(directory, name);
    truncateSync(path, readFileSync(path).indexOf('"4"'));
    const second = start();
    expect(second.history.firstSequence).toBeGreaterThan(seen);
    logMany(second, 6, 8);
    const resumed = await readItems(second, { start: { kind: 'sequence', sequence: seen - 3 } });
    expect(shown(resumed)).toEqual(['2', '3', [seen - 1, second.history.firstSequence - 1], '6', '7']);
    await second.history.close();
  });

  test('a crash before the first write is not mistaken for a graceful restart', async () => {
    const first = start();
    logMany(first, 0, 1);
    await first.history.close();
    const seen = first.hub.nextSequence - 1;
    for (let i = 0; i < 3; i += 1) {
      await clock.advance(5);
      logMany(start(), i, i + 1);
    }
    await clock.advance(5);
    const last = start();
    logMany(last, 9, 10);
    const resumed = shown(await readItems(last, { start: { kind: 'sequence', sequence: seen + 1 } }));
    expect(resumed).toEqual([[seen + 2_001 + 3_000 - 1, last.history.firstSequence - 1], '9']);
    expect(files()).toHaveLength(3);
    await last.history.close();
  });

  test('numbers are not reused when the clock is set back', async () => {
    const first = start();
    logMany(first, 0, 3);
    const seen = first.hub.nextSequence - 1;
    await first.history.close();
    clock = new SimClock(clock.now() - 3_600_000);
    const second = start();
    logMany(second, 3, 4);
    expect(second.hub.nextSequence - 1).toBeGreaterThan(seen);
    expect(shown(await readItems(second))).toEqual(['0', '1', '2', '3']);
    await second.history.close();
  });

  test('the disk limit removes the oldest records, and readers that request them get a gap', async () => {
    const maxBytes = 512 * 1024;
    const run = start({ maxBytes });
    const first = run.hub.nextSequence;
    const filler = 'x'.repeat(1_000);
    for (let i = 0; i < 3_000; i += 100) {
      logMany(run, i, i + 100, filler);
      await run.history.sequenceAt(0, { signal: never });
      expect(bytesOnDisk()).toBeLessThanOrEqual(maxBytes + 64 * 1024);
    }
    const [gap, ...rest] = shown(await readItems(run, { start: { kind: 'sequence', sequence: first } }));
    const kept = rest.map((message) => Number((message as string).replace(filler, '')));
    expect(gap).toEqual([first, first + (kept[0] ?? 0) - 1]);
    expect(kept.length).toBeGreaterThan(300);
    expect(kept).toEqual(Array.from({ length: kept.length }, (_, i) => 3_000 - kept.length + i));
    // A reader that starts with the oldest available record misses nothing.
    expect((await readItems(run))[0]).toMatchObject({ kind: 'line', sequence: first + (kept[0] ?? 0) });
    await run.history.close();
  });

  test('expired records are hidden, and their files are deleted', async () => {
    const run = start({ maxAgeMs: 80_000 });
    for (let i = 0; i < 20; i += 1) {
      logMany(run, i, i + 1);
      await run.history.sequenceAt(0, { signal: never });
      await clock.advance(10_000);
    }
    // At 200 s, the records from 120 s onwards remain.
    expect(shown(await readItems(run))).toEqual(['12', '13', '14', '15', '16', '17', '18', '19']);
    expect(files().length).toBeLessThan(12);
    await run.history.close();
    await clock.advance(81_000);
    const again = start({ maxAgeMs: 80_000 });
    expect(files()).toHaveLength(1);
    expect(await readItems(again)).toEqual([]);
    await again.history.close();
  });

  test('finds records since a given time, and the last matching ones', async () => {
    const run = start();
    for (let i = 0; i < 10; i += 1) {
      run.hub.logger(i % 2 === 0 ? 'even' : 'odd').info(`${i}`);
      await clock.advance(1_000);
    }
    const now = clock.now();
    const since = await readItems(run, { start: { kind: 'time', unixMs: now - 3_000 } });
    expect(shown(since)).toEqual(['odd: 7', 'even: 8', 'odd: 9']);
    expect(shown(await readItems(run, { tail: 2 }))).toEqual(['even: 8', 'odd: 9']);
    expect(shown(await readItems(run, { tail: 2, loggers: ['even'] }))).toEqual(['even: 6', 'even: 8']);
    expect(shown(await readItems(run, { tail: 99, loggers: ['odd'] }))).toHaveLength(5);
    expect(await readItems(run, { tail: 0 })).toEqual([]);
    expect(await readItems(run, { tail: 5, loggers: ['none'] })).toEqual([]);
    const both = await readItems(run, { tail: 9, start: { kind: 'time', unixMs: now - 2_000 } });
    expect(shown(both)).toEqual(['even: 8', 'odd: 9']);
    expect(await readItems(run, { start: { kind: 'time', unixMs: now + 1 } })).toEqual([]);
    await run.history.close();
  });

  test('foreign data in the files is skipped, and destroyed records are a gap', async () => {
    const run = start();
    logMany(run, 0, 3);
    const first = run.hub.nextSequence - 3;
    await run.history.close();
    const [name = ''] = files();
    const path = join(directory, name);
    writeFileSync(path, readFileSync(path, 'utf8').replace('"1"', '"1'));
    appendFileSync(path, 'hello\n{"a":1}\n\n');
    appendFileSync(join(directory, 'notes.txt'), 'mine');
    appendFileSync(join(directory, 'log-0000000000000001.ndjson'), 'none of ours');
    await clock.advance(1);
    const again = start();
    expect(shown(await readItems(again)).slice(0, 3)).toEqual(['0', [first + 1, first + 1], '2']);
    expect(files()).toContain('notes.txt');
    expect(files()).not.toContain('log-0000000000000001.ndjson');
    await again.history.close();
  });

  test('oversized records and a failing disk lose only the affected records', async () => {
    let lost = 0;
    const metrics = { ...noMetrics, incrCounter: () => void (lost += 1) };
    const history = new Ring({ path: directory, maxBytes: 1e6, maxAgeMs: 0 }, { clock, metrics });
    const run = { clock, history, hub: hubWith(clock, history) };
    logMany(run, 0, 1);
    run.hub.logger('').info('x'.repeat(2 * 1024 * 1024));
    logMany(run, 2, 3);
    const first = run.hub.nextSequence - 3;
    expect(shown(await readItems(run))).toEqual(['0', [first + 1, first + 1], '2']);
    // The directory disappears while the ring is in use.
    rmSync(directory, { recursive: true });
    logMany(run, 3, 4);
    const all = await readItems(run, { start: { kind: 'sequence', sequence: first } });
    expect(shown(all)).toEqual([[first, first + 3]]);
    await history.close();
    expect(lost).toBe(1);
  });

  test('failed writes do not displace the stored records', async () => {
    const path = join(directory, 'ring');
    const first = start({ path });
    logMany(first, 0, 2);
    await first.history.close();
    const run = start({ path });
    renameSync(path, `${path}.away`);
    for (let i = 2; i < 300; i += 1) {
      logMany(run, i, i + 1);
      // A search writes the pending records first.
      await run.history.sequenceAt(Infinity, { signal: never });
    }
    renameSync(`${path}.away`, path);
    logMany(run, 300, 301);
    const { firstSequence } = run.history;
    expect(shown(await readItems(run))).toEqual(['0', '1', [firstSequence, firstSequence + 297], '300']);
  });

  test('a failed write deletes its file only if that is empty and not the first of the run', async () => {
    const run = start();
    const handle = await open(join(directory, files()[0] ?? ''));
    const append = jest.spyOn(Object.getPrototypeOf(handle) as typeof handle, 'appendFile');
    try {
      const counts = [];
      for (const [i, fails] of [true, true, false, true].entries()) {
        if (fails) append.mockRejectedValueOnce(new Error('the disk is full'));
        logMany(run, i, i + 1);
        await readItems(run);
        counts.push(files().length);
      }
      expect(counts).toEqual([1, 1, 2, 2]);
      expect(shown(await readItems(run))).toContain('2');
    } finally {
      append.mockRestore();
      await handle.close();
    }
  });

  test('only the agent and its group can read the files', async () => {
    const run = start({ path: join(directory, 'deep', 'ring') });
    logMany(run, 0, 1);
    await run.history.close();
    const mode = (path: string): number => statSync(path).mode & 0o777;
    const ring = join(directory, 'deep', 'ring');
    expect(mode(ring)).toBe(0o700);
    expect(mode(join(ring, readdirSync(ring)[0] ?? '')) & 0o027).toBe(0);
  });

  test('reports a directory that cannot be used', () => {
    const path = join(directory, 'file');
    writeFileSync(path, '');
    chmodSync(path, 0o400);
    expect(() => start({ path })).toThrow(new RegExp(`^log_ring: ${path}: EEXIST`));
  });

  test('keeps records below the agent’s level if configured, and all records that any reader needs', async () => {
    const history = ringIn(directory, clock, { level: 'debug' });
    const hub = new LogHubImpl({ level: 'warn', zoneOffsetMinutes: () => 0 }, { clock });
    hub.addRecordSink(history);
    const lines: string[] = [];
    hub.addSink({ write: (line) => void lines.push(line) });
    const run = { clock, hub, history };
    hub.logger('').debug('fine');
    hub.logger('').trace('too fine');
    const reader = createFeed(run, { level: 'trace' });
    hub.logger('').trace('finest');
    reader.close();
    hub.logger('').trace('too fine again');
    expect(shown(await readItems(run, { level: 'trace' }))).toEqual(['fine', 'finest']);
    expect(shown(await readItems(run, { level: 'debug' }))).toEqual(['fine']);
    expect(lines).toEqual([]);
    await history.close();
  });
});
