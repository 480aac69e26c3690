import { expect, test } from '@jest/globals';
import { ALLOCATION_WIRE, EVALUATION_WIRE } from '@steppe/domain/internal';
import { SeededRandom } from '@steppe/testing';
import { FollowUps } from './follow-ups.js';

test('a replacement is scheduled only once a plan has an allocation that waits for it', () => {
  const followUps = new FollowUps(EVALUATION_WIRE.empty, { random: new SeededRandom(1), nowMs: 0 });
  const window = followUps.disconnect(60_000);
  const waiting = { ...ALLOCATION_WIRE.empty, jobModifyIndex: 1, followupEvalId: followUps.reschedule(30_000) };
  expect(followUps.take([])).toMatchObject([{ id: window }]);
  expect(followUps.take([waiting])).toMatchObject([{ id: waiting.followupEvalId }]);
  expect(followUps.take([waiting])).toEqual([]);
});
