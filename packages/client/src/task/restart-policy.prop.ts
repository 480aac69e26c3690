import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import fc from 'fast-check';
import { decideRestart } from './restart-policy.js';

const RUNS_MS = fc.array(fc.integer({ min: 0, max: 90_000 }), { minLength: 1, maxLength: 40 });
const POLICY = fc.record({
  attempts: fc.integer({ min: 1, max: 5 }),
  intervalMs: fc.integer({ min: 5_000, max: 60_000 }),
  delayMs: fc.integer({ min: 0, max: 5_000 }),
  mode: fc.constantFrom('fail', 'delay'),
  renderTemplates: fc.constant(false),
});

test('limits restarts per interval, and never gives up in mode delay', () => {
  fc.assert(
    fc.property(POLICY, RUNS_MS, fc.integer(), (policy, runs, seed) => {
      const random = new SeededRandom(seed);
      let restarts = { count: 0, intervalStartMs: 0 };
      let monotonicMs = 0;
      const startedMs: number[] = [];
      for (const runMs of runs) {
        monotonicMs += runMs;
        const decision = decideRestart(restarts, { policy, isRecoverable: true, monotonicMs, random: random.next() });
        if (decision.action !== 'restart') {
          expect([decision.action, policy.mode]).toEqual(['fail', 'fail']);
          break;
        }
        expect(decision.delayMs).toBeGreaterThanOrEqual(0);
        restarts = decision.restarts;
        monotonicMs += decision.delayMs;
        startedMs.push(monotonicMs);
      }
      // A window can overlap two intervals, which allows twice the attempts, plus one restart that waited for the
      // interval to end.
      for (const from of startedMs) {
        const within = startedMs.filter((at) => at >= from && at < from + policy.intervalMs);
        expect(within.length).toBeLessThanOrEqual(2 * policy.attempts + 1);
      }
    }),
    { numRuns: 200 },
  );
});
