import { expect, test } from '@jest/globals';
import { decideRestart } from './restart-policy.js';

const decide = (count: number, policy = {}, question = {}) =>
  decideRestart(
    { count, intervalStartMs: 0 },
    {
      policy: { attempts: 2, intervalMs: 60_000, delayMs: 10_000, mode: 'fail', renderTemplates: false, ...policy },
      isRecoverable: true,
      monotonicMs: 0,
      random: 0,
      ...question,
    },
  );

test('delays restarts by the delay of the policy plus up to 25 %', () => {
  expect(decide(0)).toEqual({
    action: 'restart',
    delayMs: 10_000,
    reason: 'Restart within policy',
    restarts: { count: 1, intervalStartMs: 0 },
  });
  expect(decide(0, {}, { random: 0.999 })).toMatchObject({ delayMs: 12_497.5 });
});

test('fails the task in mode fail when the attempts of an interval are used up', () => {
  expect(decide(1)).toMatchObject({ action: 'restart' });
  expect(decide(2)).toEqual({
    action: 'fail',
    reason: 'Exceeded allowed attempts 2 in interval 1m0s and mode is "fail"',
  });
  expect(decide(2, {}, { monotonicMs: 60_001 })).toMatchObject({ restarts: { count: 1, intervalStartMs: 60_001 } });
});

test('waits for the next interval in mode delay', () => {
  expect(decide(2, { mode: 'delay' }, { monotonicMs: 20_000 })).toMatchObject({ action: 'restart', delayMs: 40_000 });
});

test('fails at once if the policy allows no attempts', () => {
  expect(decide(0, { attempts: 0 })).toEqual({ action: 'fail', reason: 'Policy allows no restarts' });
});

test('does not retry an unrecoverable start', () => {
  expect(decide(0, {}, { isRecoverable: false })).toEqual({ action: 'fail', reason: 'Error was unrecoverable' });
});
