import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { eventually, RecordingLogger } from '@steppe/testing';
import { Worker } from 'node:worker_threads';
import { ContentionProfile } from '../contention/contention-profile.js';
import { ProfilerImpl } from '../profiler/profiler-impl.js';
import { factsOf } from '../profiler/process-facts.js';
import { SourcePositions } from '../stack/source-positions.js';
import { decodeProfile, totalOf } from '../testing/decode-profile.js';
import { StallWatch } from './stall-watch.js';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

async function startWatch(stallThresholdMs: number) {
  const deps = { clock: new SystemClock(), positions: new SourcePositions(), logger: new RecordingLogger() };
  const watch = new StallWatch({ stallThresholdMs }, deps);
  await watch.start();
  cleanups.push(() => watch.stop());
  const profile = new ContentionProfile('block', { clock: deps.clock, contentions: watch });
  const profiler = new ProfilerImpl({}, { ...deps, process: factsOf(process), profiles: [profile] });
  return { watch, profiler, logger: deps.logger };
}

function stallOnPurpose(ms: number): void {
  const end = performance.now() + ms;
  for (let sum = 0; performance.now() < end; ) sum += Math.sqrt(sum + 1);
}

const stalled = ({ functions }: { readonly functions: readonly string[] }): boolean =>
  functions.includes('stallOnPurpose');

describe('StallWatch', () => {
  test('the profile block has the duration of a stall and the function that caused it', async () => {
    const { profiler } = await startWatch(40);
    // Repeated, because the watching thread may not have started, or a busy machine may delay it.
    await eventually(async () => {
      stallOnPurpose(400);
      const profile = decodeProfile((await profiler.lookup('block')).bytes);
      expect(profile.sampleTypes).toEqual(['contentions/count', 'delay/nanoseconds']);
      expect(totalOf(profile, 0, stalled)).toBeGreaterThan(0);
      expect(totalOf(profile, 1, stalled)).toBeGreaterThan(300e6);
      expect(profile.samples.find(stalled)?.stack.join('\n')).toMatch(/stallOnPurpose \/\S+stall-watch\.test\.ts:\d+/);
      expect(profile.samples.find(stalled)?.labels).toEqual({ thread: 'main' });
    });
    const text = Buffer.from((await profiler.lookup('block', { debug: 1 })).bytes).toString();
    expect(text).toMatch(
      /^--- contention:\ncycles\/second=1000000000\n# event loop stalls of at least 40 ms.*\n\d+ \d+ @ 0x/,
    );
    expect(text).toContain('stallOnPurpose+0x0');
  });

  test('a responsive event loop has no stalls, and stopping the watch ends its thread', async () => {
    const { watch, profiler, logger } = await startWatch(10_000);
    await watch.stop();
    expect(decodeProfile((await profiler.lookup('block')).bytes)).toMatchObject({
      samples: [],
      comments: ['event loop stalls of at least 10000 ms since the start, by the code that ran'],
    });
    expect(logger.messages('warn')).toEqual([]);
  });

  test('each form of the profile says so if stalls are not recorded', async () => {
    const { profiler } = await startWatch(0);
    const { samples, comments } = decodeProfile((await profiler.lookup('block')).bytes);
    expect([samples, comments]).toEqual([[], [expect.stringMatching(/^not recorded: set stall_threshold/)]]);
    expect(Buffer.from((await profiler.lookup('block', { debug: 1 })).bytes).toString()).toContain('# not recorded');
  });
});

test.each([
  ['error', new Error('out of memory')],
  ['message', { error: 'no inspector' }],
])('a failure that the thread reports as %s is a fault', async (event, failure) => {
  const unref = jest.spyOn(Worker.prototype, 'unref');
  cleanups.push(() => unref.mockRestore());
  const { logger } = await startWatch(60_000);
  (unref.mock.contexts[0] as Worker).emit(event, failure);
  expect(logger.faults.messages).toEqual([expect.stringContaining('stalls may be missing')]);
});
