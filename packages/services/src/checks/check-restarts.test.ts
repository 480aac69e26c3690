import { expect, test } from '@jest/globals';
import type { AllocHookContext } from '@steppe/client';
import { SimClock } from '@steppe/testing';
import { CheckRestarts } from './check-restarts.js';
import type { ScheduledCheck } from './scheduled-check.js';

/** A check with a restart after three failures, and a log of the restarts as `what@ms`. */
function create({ task, startedAtMs = 1 }: { readonly task?: string; readonly startedAtMs?: number } = {}) {
  const clock = new SimClock();
  const restarts: string[] = [];
  const restart = (what: string) => ({
    restartUnhealthy: ({ displayMessage }: { readonly displayMessage: string }) =>
      void restarts.push(`${what}@${clock.monotonic()} ${displayMessage}`),
  });
  const state = { state: startedAtMs === 0 ? 'pending' : 'running', startedAtMs };
  const sidecar = { state: 'running', startedAtMs: 1 };
  const allocation = {
    ...restart('all'),
    current: () => ({ allocation: { jobVersion: 0 } }),
    tasks: () => [
      { name: 'web', ...restart('web'), state: () => state, task: () => ({}) },
      { name: 'proxy', state: () => sidecar, task: () => ({ lifecycle: { hook: 'prestart', sidecar: true } }) },
      {
        name: 'clean',
        state: () => ({ state: 'pending', startedAtMs: 0 }),
        task: () => ({ lifecycle: { hook: 'poststop' } }),
      },
    ],
  } as unknown as AllocHookContext;
  const checkRestart = { limit: 3, graceMs: 5_000, ignoreWarnings: false };
  const check = {
    state: 'critical',
    task,
    check: { name: 'bad', intervalMs: 2_000, checkRestart },
    result: { service: 'web' },
  };
  const watch = new CheckRestarts(allocation, { clock });
  watch.watch([check as unknown as ScheduledCheck]);
  return { check, clock, restarts, sidecar, state, watch };
}

test('a check that keeps failing restarts its task after the grace period and its limit, and again later', async () => {
  const { clock, restarts, state, watch } = create({ task: 'web' });
  await clock.advance(8_000);
  expect(restarts).toEqual([]);
  await clock.advance(1_000);
  expect(restarts).toEqual(['web@9000 healthcheck: check "bad" unhealthy']);
  // The request had no effect.
  await clock.advance(1_000);
  expect(restarts).toHaveLength(2);
  state.startedAtMs = 2;
  await clock.advance(9_000);
  expect(restarts).toHaveLength(2);
  await clock.advance(1_000);
  expect(restarts).toHaveLength(3);
  watch.watch([]);
  expect(clock.pending).toBe(0);
});

test('a healthy result in between begins the count anew, and a service of the group restarts all tasks', async () => {
  const { check, clock, restarts } = create();
  await clock.advance(7_000);
  check.state = 'passing';
  await clock.advance(1_000);
  check.state = 'critical';
  await clock.advance(4_000);
  expect(restarts).toEqual([]);
  await clock.advance(1_000);
  expect(restarts).toEqual([expect.stringMatching(/^all@13000 /)]);
});

test('the grace period of a check of the group begins with each start of its tasks', async () => {
  const { clock, restarts, state } = create({ startedAtMs: 0 });
  await clock.advance(60_000);
  Object.assign(state, { state: 'running', startedAtMs: 1 });
  await clock.advance(8_000);
  state.startedAtMs = 2;
  await clock.advance(9_000);
  expect(restarts).toEqual([]);
  await clock.advance(1_000);
  expect(restarts).toEqual([expect.stringMatching(/^all@78000 /)]);
});

test('a sidecar that waits for its restart does not suspend the check', async () => {
  const { clock, restarts, sidecar } = create();
  sidecar.state = 'pending';
  await clock.advance(9_000);
  expect(restarts).toHaveLength(1);
});
