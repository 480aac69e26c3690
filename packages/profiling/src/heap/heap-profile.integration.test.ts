import { afterEach, describe, expect, test } from '@jest/globals';
import { eventually, SimClock } from '@steppe/testing';
import { Session } from 'node:inspector/promises';
import { createProfiler } from '../create-profiler.js';
import { decodeProfile, totalOf } from '../testing/decode-profile.js';
import { newTestProfiler } from '../testing/test-profiler.js';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

const started = async () => {
  const all = newTestProfiler();
  await all.sampler.start();
  cleanups.push(all.close);
  return all;
};

function growTheMap(map: Map<number, object>): void {
  for (let i = 0; i < 100_000; i += 1) map.set(i, { i, list: [i] });
}

const [OBJECTS, BYTES] = [2, 3];

describe('heap profile', () => {
  test('keeps its samples when another sampler of the thread stops', async () => {
    const [own, other] = [await started(), await started()];
    await other.sampler.stop();
    expect(await own.sampler.read({ collectGarbage: false })).toMatchObject({ restarted: false });
  });

  test('shows live memory by the function that allocated it', async () => {
    const { profiler } = await started();
    const map = new Map<number, object>();
    growTheMap(map);
    const result = await profiler.lookup('heap');
    expect(result).toMatchObject({ contentKind: 'binary', filename: 'heap' });
    const profile = decodeProfile(result.bytes);
    expect(profile.sampleTypes).toEqual([
      'alloc_objects/count',
      'alloc_space/bytes',
      'inuse_objects/count',
      'inuse_space/bytes',
    ]);
    expect([profile.periodType, profile.period, profile.defaultSampleType]).toEqual(['space/bytes', 524_288, '']);
    const grown = totalOf(profile, BYTES, ({ functions }) => functions.includes('growTheMap'));
    expect(grown).toBeGreaterThan(2_000_000);
    expect(profile.comments.join('\n')).toMatch(/heap sampled since 20.*\n.*\nresident size .*: sampled heap /);
    expect(map.size).toBe(100_000);
  });

  test('counts objects instead of samples, and has a row for buffers', async () => {
    const { profiler } = await started();
    const kept = { objects: Array.from({ length: 1_000_000 }, (): object => Math), buffer: Buffer.alloc(50_000_000) };
    (function keepObjects(): void {
      for (let i = 0; i < kept.objects.length; i += 1) kept.objects[i] = { i, twice: 2 * i };
    })();
    const profile = decodeProfile((await profiler.lookup('heap')).bytes);
    const of = (name: string, type: number) => totalOf(profile, type, ({ functions }) => functions.includes(name));
    // About 76 samples are expected, so these bounds are more than six standard deviations away.
    expect(of('keepObjects', OBJECTS)).toBeGreaterThan(kept.objects.length / 5);
    expect(of('keepObjects', OBJECTS)).toBeLessThan(kept.objects.length * 2);
    expect(of('(buffers)', BYTES)).toBeGreaterThanOrEqual(kept.buffer.length);
  });

  test('allocs has the same values, with allocations first', async () => {
    const { profiler } = await started();
    const profile = decodeProfile((await profiler.lookup('allocs')).bytes);
    expect(profile.defaultSampleType).toBe('alloc_space');
    expect(profile.sampleTypes).toHaveLength(4);
  });

  test('gc=1 collects garbage', async () => {
    const { profiler } = await started();
    const freed = ((): WeakRef<object> => new WeakRef({ garbage: true }))();
    // A WeakRef keeps its target alive until the current job ends.
    await new Promise(setImmediate);
    await profiler.lookup('heap', { gc: 1 });
    expect(freed.deref()).toBeUndefined();
  });

  test('restarts a sampler that another client stopped, and notes it in the profile', async () => {
    const { profiler, logger } = await started();
    const other = new Session();
    other.connect();
    await other.post('HeapProfiler.startSampling');
    await other.post('HeapProfiler.stopSampling');
    const profile = decodeProfile((await profiler.lookup('heap')).bytes);
    expect(profile.comments[0]).toMatch(/^heap sampler restarted at 20/);
    expect(logger.messages('warn')).toEqual([
      'restarting the heap sampler, which another inspector client had stopped',
    ]);
    await profiler.lookup('heap');
    expect(logger.messages('warn')).toHaveLength(1);
    other.disconnect();
  });

  test('requests without a period never stop the sampler, so its history grows', async () => {
    const { profiler } = await started();
    const map = new Map<number, object>();
    growTheMap(map);
    for (const name of ['heap', 'allocs', 'heap']) await profiler.lookup(name);
    await profiler.profile({ seconds: 0.05 });
    const profile = decodeProfile((await profiler.lookup('heap')).bytes);
    expect(totalOf(profile, BYTES, ({ functions }) => functions.includes('growTheMap'))).toBeGreaterThan(1_000_000);
    expect(map.size).toBe(100_000);
  });

  test.each(['heap', 'allocs'])('%s has a text format', async (name) => {
    const { profiler } = await started();
    const map = new Map<number, object>();
    growTheMap(map);
    for (const debug of [1, 2, -1]) {
      const result = await profiler.lookup(name, { debug });
      expect(result).toMatchObject({ contentKind: 'text' });
      expect(result).not.toHaveProperty('filename');
      const text = Buffer.from(result.bytes).toString();
      expect(text).toMatch(/^heap profile: \d+: \d+ \[\d+: \d+\] @ heap\/1048576\n/);
      expect(text).toMatch(/\n\d+: \d+ \[\d+: \d+\] @ 0x[0-9a-f]+[^\n]*\n#\t0x[0-9a-f]+\tgrowTheMap\+0x0\t\/\S+:\d+\n/);
      expect(text).toMatch(/\n\n# heap sampled since /);
    }
    expect(map.size).toBe(100_000);
  });

  test('the first reading starts the sampler if necessary', async () => {
    const { profiler, close } = newTestProfiler();
    cleanups.push(close);
    expect(decodeProfile((await profiler.lookup('heap')).bytes).comments[0]).toContain('heap sampled since');
  });
});

describe('allocs over a period', () => {
  const ALLOCATED = 1;
  /** Allocates 40 MB, of which nothing stays. */
  function makeGarbage(): void {
    const numbers = Array.from({ length: 1_000 }, (_, i) => i + 0.5);
    const last: unknown[] = [];
    for (let i = 0; i < 5_000; i += 1) last[0] = numbers.slice();
  }
  const bytesOf = (name: string, type: number, { bytes }: { readonly bytes: Uint8Array }): number =>
    totalOf(decodeProfile(bytes), type, ({ functions }) => functions.includes(name));

  async function capturing(before: () => void = () => undefined) {
    const clock = new SimClock();
    const profiler = createProfiler({ clock });
    cleanups.push(() => profiler.close());
    await profiler.lookup('heap');
    before();
    const aborting = new AbortController();
    const capture = profiler.lookup('allocs', { deltaSeconds: 5, signal: aborting.signal });
    await eventually(() => expect(clock.pending).toBe(1));
    return { clock, profiler, capture, aborting };
  }

  test('includes collected objects, which heap shows neither meanwhile nor afterwards', async () => {
    const map = new Map<number, object>();
    const { clock, profiler, capture } = await capturing(() => growTheMap(map));
    makeGarbage();
    const meanwhile = await profiler.lookup('heap', { gc: 1 });
    expect(bytesOf('makeGarbage', BYTES, meanwhile)).toBe(0);
    expect(bytesOf('growTheMap', BYTES, meanwhile)).toBeGreaterThan(map.size);
    await clock.advance(5_000);
    expect(bytesOf('makeGarbage', ALLOCATED, await capture)).toBeGreaterThan(15_000_000);
    makeGarbage();
    expect(bytesOf('makeGarbage', BYTES, await profiler.lookup('heap'))).toBeLessThan(5_000_000);
  });

  test('runs one at a time, and an abort returns to sampling live objects', async () => {
    const { profiler, capture, aborting } = await capturing();
    await expect(profiler.lookup('allocs', { deltaSeconds: 1 })).rejects.toMatchObject({
      code: 'ALLOCS_PROFILE_RUNNING',
    });
    aborting.abort(new Error('gone'));
    await expect(capture).rejects.toThrow('gone');
    const map = new Map<number, object>();
    growTheMap(map);
    makeGarbage();
    const heap = await profiler.lookup('heap');
    expect(bytesOf('growTheMap', BYTES, heap)).toBeGreaterThan(map.size);
    expect(bytesOf('makeGarbage', BYTES, heap)).toBeLessThan(5_000_000);
  });
});
