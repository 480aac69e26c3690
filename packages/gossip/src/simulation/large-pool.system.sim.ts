import { expect, test } from '@jest/globals';
import { LAN_TIMING, type MemberlistTiming } from '../memberlist/options.js';
import { simulate } from './simulate.js';

/** Faster than LAN timing, so that the simulation has to cover less time. */
const TIMING: MemberlistTiming = { ...LAN_TIMING, probeIntervalMs: 500, probeTimeoutMs: 250, suspicionMult: 3 };

/** `npm run large-pools` simulates a thousand members and more scenarios. */
test('five hundred members detect three dead ones in time, declare no live one dead, and receive all events', async () => {
  const report = await simulate({
    nodes: 500,
    seed: 7,
    timing: TIMING,
    durationMs: 7_000,
    kill: { members: 3, atMs: 100 },
    events: 1,
  });
  expect(report).toMatchObject({
    start: 'established pool',
    killed: 3,
    undetected: 0,
    falseDeaths: 0,
    falseSuspicions: 0,
    eventsMissed: 0,
    eventsRepeated: 0,
  });
  const { earliestMs, typicalMs } = report.expectedDetection;
  expect(report.firstDetection?.min).toBeGreaterThan(earliestMs - TIMING.probeIntervalMs);
  expect(report.firstDetection?.median).toBeLessThan(1.5 * typicalMs);
  expect(report.dissemination?.max).toBeLessThan(5 * report.expectedDisseminationMs);
});
