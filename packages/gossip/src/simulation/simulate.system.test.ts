import { expect, test } from '@jest/globals';
import { LAN_TIMING, SERVER_TIMING } from '../memberlist/options.js';
import { simulate, type SimulationOptions } from './simulate.js';

const OPTIONS: SimulationOptions = {
  nodes: 50,
  seed: 7,
  timing: LAN_TIMING,
  durationMs: 40_000,
  network: { lossRate: 0.05, latencyMs: 1, jitterMs: 3 },
  partitions: [{ members: 15, startMs: 2_000, lengthMs: 10_000 }],
  kill: { members: 2, atMs: 20_000 },
  slow: { members: 1, delayMs: 300 },
  events: 3,
};

test('the same options produce identical reports, and another seed a different one', async () => {
  const [first, second, other] = [
    await simulate(OPTIONS),
    await simulate(OPTIONS),
    await simulate({ ...OPTIONS, seed: 8 }),
  ].map((report) => JSON.stringify(report));
  expect(second).toBe(first);
  expect(other).not.toBe(first);
});

test('an established pool recovers from a partition, and then detects dead members within the expected time', async () => {
  const report = await simulate({ ...OPTIONS, network: {}, slow: { members: 1, delayMs: 1 } });
  expect(report).toMatchObject({
    start: 'established pool',
    killed: 2,
    sinceKillMs: 20_000,
    undetected: 0,
    unnoticed: 0,
    falseDeaths: 0,
    healedMs: [expect.any(Number)],
    events: 3,
    eventsRepeated: 0,
  });
  expect(report).not.toHaveProperty('convergedMs');
  expect(report).not.toHaveProperty('joinTraffic');
  // The pool counts as converged although two members are dead.
  expect(report.healedMs[0]).toBeLessThan(15_000);
  const { earliestMs, latestMs } = report.expectedDetection;
  // If the target dies during a probe, detection can be faster by the rest of that probe.
  expect(report.firstDetection?.min).toBeGreaterThan(earliestMs - LAN_TIMING.probeIntervalMs);
  expect(report.firstDetection?.max).toBeLessThan(latestMs);
});

test('reports dead members that no one has noticed by the end', async () => {
  const { partitions: _, ...calm } = OPTIONS;
  const report = await simulate({ ...calm, timing: SERVER_TIMING, durationMs: 25_000 });
  expect(report).toMatchObject({ killed: 2, sinceKillMs: 5_000, undetected: 2, unnoticed: 2 });
  expect(report).not.toHaveProperty('firstDetection');
  expect(report).not.toHaveProperty('detection');
});

test('an idle pool sends the expected amount of traffic', async () => {
  const { traffic, quietPacketsPerSecond, falseSuspicions } = await simulate({
    nodes: 50,
    seed: 1,
    timing: SERVER_TIMING,
    durationMs: 30_000,
  });
  expect(falseSuspicions).toBe(0);
  expect(Math.abs(traffic.packetsPerSecond / quietPacketsPerSecond - 1)).toBeLessThan(0.02);
});

test('a join storm is reported as such, and measured separately', async () => {
  const report = await simulate({ nodes: 20, seed: 1, timing: LAN_TIMING, durationMs: 5_000, joinStorm: true });
  expect(report).toMatchObject({ start: 'join storm', convergedMs: expect.any(Number) });
  expect(report.joinTraffic?.packetsPerSecond).toBeGreaterThan(report.quietPacketsPerSecond);
});
