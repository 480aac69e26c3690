import { expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import {
  afterRefusal,
  afterRenewal,
  firstSchedule,
  MIN_INTERVAL_MS,
  nextStep,
  retryPause,
  type Life,
  type Moment,
} from './schedule.js';

const RUNS = 1_000;
const KINDS = ['renewable', 'fixed', 'rotated', 'lasting'] as const;

/** Calls a property with a source of whole numbers, in which small ones are as likely as large ones. */
function forAll(
  property: (between: (min: number, max: number) => number, at: (nowMs: number) => Moment) => void,
): void {
  const random = new SeededRandom(Number(process.env['FUZZ_SEED'] ?? 7));
  const between = (min: number, max: number): number => min + Math.floor((max - min + 2) ** random.next()) - 1;
  for (let run = 0; run < RUNS; run += 1) property(between, (nowMs) => ({ nowMs, jitter: random.next() }));
}

test('a lease never expires, and is used for most of its maximum lifetime with few renewals', () => {
  forAll((between, at) => {
    const termMs = between(5, 86_400) * 1_000;
    const maxMs = termMs + between(0, (20 * termMs) / 1_000) * 1_000;
    let schedule = firstSchedule({ kind: 'renewable', termMs }, at(0));
    let [endMs, renewals, slackMs] = [termMs, 0, termMs];
    while (schedule.action === 'renew') {
      const nowMs = schedule.dueMs;
      slackMs = Math.min(slackMs, endMs - nowMs);
      endMs = Math.min(nowMs + termMs, maxMs);
      const granted: Life = { kind: 'renewable', termMs: Math.floor((endMs - nowMs) / 1_000) * 1_000 };
      schedule = afterRenewal(schedule, granted, at(nowMs));
      renewals += 1;
    }
    expect(slackMs).toBeGreaterThanOrEqual(0.29 * termMs);
    expect(schedule.dueMs).toBeLessThan(endMs);
    expect(schedule.dueMs).toBeGreaterThan(maxMs - 0.4 * termMs - 2_000);
    expect(renewals).toBeLessThanOrEqual(3 + (2 * maxMs) / termMs);
  });
});

test('a secret that cannot be renewed is replaced late in its life, and before its end', () => {
  forAll((between, at) => {
    const termMs = between(2, 10 ** 9) * 1_000;
    const { action, waitMs } = nextStep(firstSchedule({ kind: 'fixed', termMs }, at(5)), 5);
    expect([action, waitMs >= 0.84 * termMs, waitMs <= 0.91 * termMs]).toEqual(['replace', true, true]);
  });
});

test('no responses make a secret be replaced within a second, or renewed more than once in it', () => {
  forAll((between, at) => {
    const life = (): Life => ({ kind: KINDS[between(0, 3)] ?? 'renewable', termMs: between(0, 100) * 1_000 });
    let schedule = firstSchedule(life(), at(0));
    let [nowMs, renewals] = [0, 0];
    for (let step = nextStep(schedule, 0); renewals < 50; step = nextStep(schedule, nowMs)) {
      nowMs += step.waitMs;
      if (step.action === 'replace') break;
      schedule = between(0, 3) === 3 ? afterRefusal(schedule, at(nowMs)) : afterRenewal(schedule, life(), at(nowMs));
      renewals += 1;
    }
    expect(nowMs).toBeGreaterThanOrEqual(Math.max(1, renewals - 1) * MIN_INTERVAL_MS);
  });
});

test('a pause after a failure is never longer than the backoff, and leaves another attempt before a lease ends', () => {
  forAll((between, at) => {
    const [termMs, backoffMs] = [between(2, 86_400) * 1_000, between(10, 600_000)];
    const pauseMs = retryPause(backoffMs, firstSchedule({ kind: 'renewable', termMs }, at(0)), 0);
    expect([pauseMs > 0, pauseMs <= backoffMs, pauseMs < termMs]).toEqual([true, true, true]);
  });
});
