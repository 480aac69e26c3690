import { describe, expect, test } from '@jest/globals';
import type { Member } from '@steppe/values/internal';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { RetryJoiner, type RetryJoinerOptions } from './retry-joiner.js';
import type { JoinResult } from './membership.js';

const FAILED: JoinResult = { joined: 0, errors: ['failed to join a: nobody'] };
const JOINED: JoinResult = { joined: 1, errors: [] };

function setUp(options: Partial<RetryJoinerOptions>, answers: (attempt: number) => JoinResult) {
  const clock = new SimClock();
  const logger = new RecordingLogger();
  const attempts: { readonly at: number; readonly addresses: readonly string[] }[] = [];
  const exhausted: Error[] = [];
  let alive = 2;
  const membership = {
    join: async (addresses: readonly string[]) => {
      attempts.push({ at: clock.monotonic(), addresses });
      const answer = answers(attempts.length);
      if (answer === JOINED) alive = 2;
      return answer;
    },
    members: () => Array.from({ length: alive }, () => ({ status: 'alive' }) as Member),
  };
  const joiner = new RetryJoiner(
    { startJoin: [], retryJoin: [], retryMax: 0, retryIntervalMs: 30_000, ...options },
    { membership, clock, random: new SeededRandom(1), logger, onExhausted: (error) => void exhausted.push(error) },
  );
  return { joiner, clock, logger, attempts, exhausted, leaveAlone: () => (alive = 1) };
}

describe('joining at start', () => {
  test('start fails with the causes if no address answers', async () => {
    const { joiner } = setUp({ startJoin: ['a'] }, () => FAILED);
    await expect(joiner.start()).rejects.toMatchObject({ code: 'GOSSIP_JOIN_FAILED', message: FAILED.errors[0] });
  });

  test('succeeds if one address answers, without further attempts', async () => {
    const { joiner, attempts, clock } = setUp({ startJoin: ['a', 'b'] }, () => JOINED);
    await joiner.start();
    await clock.advance(600_000);
    expect(attempts.map(({ addresses }) => addresses)).toEqual([['a', 'b']]);
    await joiner.stop();
    expect(clock.pending).toBe(0);
  });
});

describe('joining in the background', () => {
  test('increases the pauses up to the interval, and stops after the first success', async () => {
    const { joiner, attempts, clock } = setUp({ retryJoin: ['a'] }, (attempt) => (attempt < 9 ? FAILED : JOINED));
    await joiner.start();
    await clock.advance(600_000);
    const pauses = attempts.slice(1).map(({ at }, i) => at - (attempts[i]?.at ?? 0));
    expect(pauses).toHaveLength(8);
    pauses.forEach((pause, i) => {
      const longest = Math.min(1_000 * 2 ** i, 30_000);
      expect(pause).toBeGreaterThanOrEqual(longest * 0.75);
      expect(pause).toBeLessThanOrEqual(longest);
    });
    await joiner.stop();
  });

  test('reports once that all attempts have failed, and makes no more', async () => {
    const { joiner, attempts, clock, exhausted } = setUp({ retryJoin: ['a'], retryMax: 3 }, () => FAILED);
    await joiner.start();
    await clock.advance(3_600_000);
    expect(attempts).toHaveLength(3);
    expect(exhausted.map(({ message }) => message)).toEqual([
      'no server could be joined in 3 attempts: failed to join a: nobody',
    ]);
  });

  test('keeps trying, without claiming to have joined, while it reaches only itself', async () => {
    const itself: JoinResult = { joined: 1, errors: FAILED.errors };
    const options = { retryJoin: ['self', 'a'], retryMax: 2 };
    const { joiner, clock, logger, exhausted, leaveAlone } = setUp(options, (n) => (n < 8 ? itself : JOINED));
    leaveAlone();
    await joiner.start();
    await clock.advance(600_000);
    const waiting = 'no other server answers yet, retrying';
    expect(logger.messages('info')).toEqual([...Array.from({ length: 6 }, () => waiting), 'joined the pool']);
    expect([logger.messages('warn'), exhausted]).toEqual([[waiting], []]);
    await joiner.stop();
  });

  test('stops retrying when the agent stops', async () => {
    const { joiner, attempts, clock } = setUp({ retryJoin: ['a'] }, () => FAILED);
    await joiner.start();
    await joiner.stop();
    await clock.advance(600_000);
    expect(attempts).toHaveLength(1);
    expect(clock.pending).toBe(0);
  });

  test('tries its addresses again when the agent is later alone in its pool', async () => {
    const { joiner, attempts, clock, leaveAlone, logger } = setUp({ startJoin: ['a'], retryJoin: ['b'] }, () => JOINED);
    await joiner.start();
    await clock.advance(300_000);
    expect(attempts).toHaveLength(2);
    leaveAlone();
    await clock.advance(60_000);
    expect(attempts[2]?.addresses).toEqual(['a', 'b']);
    expect(logger.messages('info')).toContain('rejoined the pool');
    await joiner.stop();
  });
});
