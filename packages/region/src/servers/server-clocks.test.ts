import { beforeEach, expect, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import type { ClockOffset } from '@steppe/runtime/internal';
import { SimClock } from '@steppe/testing';
import { ServerClocks } from './server-clocks.js';

const MINUTE = 60_000;
let clock: SimClock;
let clocks: ServerClocks;
let logged: string[];
/** What each server has last learnt about its own clock. */
let told: Record<string, number | undefined>;
const leadership = { isLeader: true };

beforeEach(() => {
  clock = new SimClock();
  logged = [];
  told = {};
  leadership.isLeader = true;
  const log = (message: string): void => void logged.push(message);
  const own = { update: (offset: ClockOffset | undefined): void => void (told['a'] = offset?.offsetMs) };
  const logger = { ...silentLogger, warn: log, info: log };
  clocks = new ServerClocks({ leadership, own, clock, logger });
});

/** @param offsets - from the leader `a`; `undefined` for a server that reports no time */
async function poll(offsets: Readonly<Record<string, number | undefined>>): Promise<void> {
  for (const [id, offsetMs] of Object.entries(offsets)) {
    await clocks.read(id, async (offset) => {
      told[id] = offset?.offsetMs;
      return { index: 1, term: 1, ageMs: 0, ...(offsetMs !== undefined && { nowMs: clock.now() + offsetMs }) };
    });
  }
  const common = { status: 'alive', version: '', isVoter: true };
  clocks.assess(
    ['a', ...Object.keys(offsets)].map((id) => ({ ...common, id, name: id, address: id, isLeader: id === 'a' })),
  );
  await clock.advance(2_000);
}

test('a leader whose clock is ahead is outvoted', async () => {
  await poll({ b: -10 * MINUTE, c: -10 * MINUTE });
  await poll({ b: -10 * MINUTE, c: -10 * MINUTE });
  expect(told).toEqual({ a: 10 * MINUTE, b: 0, c: 0 });
  expect(clocks.warnings).toEqual([]);
  const gauges: unknown[] = [];
  clocks.collect({ setGauge: (name, value) => void gauges.push([name, value]) });
  expect(gauges).toEqual([['nomad.autopilot.clock_skew_seconds', 600]]);
});

test('a follower that is off is logged once an hour, and when it is right again', async () => {
  const warning = 'the clock of server c is 1m0s behind the majority of the servers; synchronize the clocks with NTP';
  await poll({ b: 0, c: -MINUTE });
  await poll({ b: 0, c: -MINUTE });
  expect([logged, clocks.warnings, told['c']]).toEqual([[warning], [warning], -MINUTE]);
  await clock.advance(60 * MINUTE);
  await poll({ b: 0, c: -MINUTE });
  await poll({ b: 0, c: -1_900 });
  expect(logged).toEqual([warning, warning]);
  await poll({ b: 0, c: 0 });
  expect([logged.at(-1), clocks.warnings]).toEqual(['the clock of server c is synchronized again', []]);
});

test('of two servers that disagree, neither is told that it is off', async () => {
  await poll({ b: MINUTE });
  await poll({ b: MINUTE });
  expect(told).toEqual({ a: undefined, b: undefined });
  expect(clocks.warnings).toEqual([expect.stringContaining("1m0s ahead of the leader's, and no majority")]);
  leadership.isLeader = false;
  expect(clocks.warnings).toEqual([]);
});

test('servers of an earlier version do not make the leader a majority', async () => {
  await poll({ b: undefined, c: undefined });
  expect([told['a'], clocks.warnings, clocks.offsetOf('b')]).toEqual([undefined, [], undefined]);
});
