import { expect, test } from '@jest/globals';
import type { Metrics } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { HEALTHY } from './health-check.js';
import { ProcessLimits } from './process-limits.js';

const MIB = 2 ** 20;

async function started() {
  const [clock, logger, gauges] = [new SimClock(), new RecordingLogger(), new Map<string, number>()];
  const heap = { liveBytes: 0, limitBytes: 100 * MIB, measure: () => () => undefined };
  const thread = { liveBytes: 0, limitBytes: 100 * MIB };
  const files = { open: 10, limit: 100 };
  const metrics = { setGauge: (name: string, value: number) => void gauges.set(name, value) } as Metrics;
  const deps = { heap, threadHeaps: [thread], files: { count: async () => files }, clock, logger, metrics };
  const limits = new ProcessLimits(deps);
  await limits.start();
  const levels = (): readonly string[] => logger.lines.map(({ level }) => level);
  return { limits, clock, gauges, heap, thread, files, levels };
}

test('a heap that is nearly full is a warning, which is logged hourly until there is room again', async () => {
  const { limits, clock, gauges, heap, levels } = await started();
  expect(limits.health).toBe(HEALTHY);
  heap.liveBytes = 71 * MIB;
  await clock.advance(60_000);
  expect(limits.health).toEqual({ ok: true, message: expect.stringMatching(/71 MiB of 100 MiB.*max-old-space-size/) });
  expect(gauges.get('runtime.heap_live_bytes')).toBe(71 * MIB);
  expect(levels()).toEqual(['warn']);
  heap.liveBytes = 68 * MIB;
  await clock.advance(3_600_000);
  expect(levels()).toEqual(['warn', 'warn']);
  heap.liveBytes = 60 * MIB;
  await clock.advance(60_000);
  expect(limits.health).toBe(HEALTHY);
  expect(levels()).toEqual(['warn', 'warn', 'info']);
});

test('threads and file descriptors have warnings of their own', async () => {
  const { limits, clock, thread, files } = await started();
  thread.liveBytes = 90 * MIB;
  files.open = 80;
  await clock.advance(60_000);
  expect(limits.health).toEqual({
    ok: true,
    message: expect.stringMatching(/scheduler thread.*descriptors.*80 of 100/),
  });
});
