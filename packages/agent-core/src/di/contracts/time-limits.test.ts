import { expect, jest, test } from '@jest/globals';
import type { AllocationHook, RunningTask, TaskDriver, TaskStart } from '@steppe/client';
import { SourcePositions } from '@steppe/profiling';
import { Deferred, silentLogger, type Logger, type Startable } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { viewOf } from '@steppe/values/internal';
import type { Reloadable } from '../../reload/reloader.js';
import { CallWatch } from './call-watch.js';
import { withTimeLimits } from './time-limits.js';

type Contribution = TaskDriver & AllocationHook & Reloadable;

const HOUR_MS = 3_600_000;
const never = (): Promise<never> => new Promise(() => undefined);

function limit(point: string, contribution: object) {
  const clock = new SimClock();
  const warn = jest.fn<Logger['warn']>();
  const calls = new CallWatch(() => ({
    clock,
    mayTrace: true,
    positions: new SourcePositions(),
    logger: viewOf(silentLogger, new Map([['warn', warn]])),
  }));
  const view = withTimeLimits(
    Symbol.for(`@steppe/${point}`),
    contribution,
    { subject: 'acme', path: '' },
    calls,
  ) as Contribution;
  const abort = new AbortController();
  const start = { signal: abort.signal } as TaskStart & { signal: AbortSignal };
  return { clock, warn, calls, view, abort, start };
}

function follow(call: Promise<unknown> | undefined): { state: string } {
  const outcome = { state: 'pending' };
  call?.then(
    () => (outcome.state = 'resolved'),
    (error: unknown) => (outcome.state = errorMessage(error)),
  );
  return outcome;
}

test('a start may wait until its signal aborts, and a task that comes too late is stopped', async () => {
  const late = new Deferred<object>();
  const { view, clock, abort, start } = limit('client/TaskDriver', { start: () => late.promise });
  const outcome = follow(view.start(start));
  await clock.advance(HOUR_MS);
  abort.abort();
  await clock.advance(29_999);
  expect(outcome.state).toBe('pending');
  await clock.advance(1);
  expect(outcome.state).toMatch(/^acme: start\(\) did not finish within 30s after its signal aborted.*may still be/);
  const stop = jest.fn(async () => undefined);
  late.resolve({ exit: never(), stop });
  await clock.advance(0);
  expect(stop).toHaveBeenCalledTimes(1);
});

test.each([
  ['hangs', never, ''],
  ['has no effect', async () => undefined, ''],
  ['fails', () => Promise.reject(new Error('busy')), ' (last error: busy)'],
])('a task whose stop %s is given up after its kill timeout and the grace time', async (_, stop, detail) => {
  const driver = { start: async () => ({ exit: never(), stop }) };
  const { view, clock, start } = limit('client/TaskDriver', driver);
  const task = await view.start(start);
  const exit = follow(task.exit);
  follow(task.stop({ signal: '', timeoutMs: 120_000 }));
  await clock.advance(149_999);
  expect(exit.state).toBe('pending');
  await clock.advance(1);
  expect(await task.exit).toMatchObject({
    mayStillRun: true,
    reason: `acme: start().stop() did not finish within 2m30s${detail}; the task may still be running`,
  });
});

test('a task that stops in time keeps its exit status, and nothing is logged', async () => {
  const exit = new Deferred<object>();
  const inner = { exit: exit.promise, stop: async () => exit.resolve({ exitCode: 3 }) };
  const { view, clock, start, warn } = limit('client/TaskDriver', { start: async () => inner });
  const task: RunningTask = await view.start(start);
  await task.stop({ signal: '', timeoutMs: 1_000 });
  await clock.advance(HOUR_MS);
  expect([await task.exit, warn.mock.calls]).toEqual([{ exitCode: 3 }, []]);
});

test('a recovery fails after a minute, except after a reboot', async () => {
  const { view, clock, start } = limit('client/TaskDriver', { recover: never });
  const outcomes = [false, true].map((afterReboot) => follow(view.recover({}, { ...start, afterReboot })));
  await clock.advance(HOUR_MS);
  expect(outcomes.map(({ state }) => state)).toEqual(['acme: recover() did not finish within 1m0s', 'pending']);
});

test('a hook may prepare until its signal aborts, and clean up for a minute', async () => {
  const hook = { attach: () => ({ prepare: never, tearDown: never, forTask: () => ({ stopping: never }) }) };
  const { view, clock, abort, start } = limit('client/AllocationHook', hook);
  const attached = view.attach({} as never);
  const calls = [attached?.prepare?.(start), attached?.tearDown?.(), attached?.forTask?.({} as never)?.stopping?.()];
  const outcomes = calls.map(follow);
  await clock.advance(60_000);
  expect(outcomes.map(({ state }) => state)).toEqual([
    'pending',
    'acme: attach().tearDown() did not finish within 1m0s',
    'acme: attach().forTask().stopping() did not finish within 1m0s',
  ]);
  abort.abort();
  await clock.advance(30_000);
  expect(outcomes[0]?.state).toContain('attach().prepare() did not finish');
});

test('a reload fails after a minute', async () => {
  const { view, clock } = limit('agent/Reloadable', { reload: never });
  const outcome = follow(view.reload({} as never));
  await clock.advance(60_000);
  expect(outcome.state).toBe('acme: reload() did not finish within 1m0s');
});

test('slow calls of one method share a warning every ten minutes, until the agent has stopped', async () => {
  const { view, clock, start, warn, calls } = limit('runtime/Startable', { start: never });
  const outcomes = [follow(view.start(start)), follow(view.start(start))];
  await clock.advance(615_000);
  calls.close();
  await clock.advance(HOUR_MS);
  expect(warn.mock.calls).toEqual(
    ['15s', '10m15s'].map((waited) => [
      'still waiting for a contribution',
      { call: 'acme: start()', waited, at: expect.stringMatching(/^never /) },
    ]),
  );
  expect(outcomes.map(({ state }) => state)).toEqual(['pending', 'pending']);
});

test('a stop that misses its deadline is logged at once, with the place where it waits', async () => {
  const flushQueue = async (): Promise<void> => {
    await Promise.resolve();
    await never();
  };
  const { view, clock, warn, abort, start } = limit('runtime/Startable', { stop: async () => await flushQueue() });
  void (view as unknown as Startable).stop(start);
  await clock.advance(5_000);
  abort.abort();
  const at = expect.stringMatching(/^never \S+ < flushQueue \S+time-limits\.test\.ts:\d+/);
  expect(warn.mock.calls).toEqual([['still waiting for a contribution', { call: 'acme: stop()', waited: '5s', at }]]);
});

test('a method that has been called before is traced only after a warning', async () => {
  const { view, clock, warn, start } = limit('client/TaskDriver', {
    prefetch: jest.fn(never).mockResolvedValueOnce(undefined as never),
  });
  await view.prefetch?.(start as never);
  for (let call = 0; call < 2; call += 1) {
    void view.prefetch?.(start as never);
    await clock.advance(330_000);
  }
  expect(warn.mock.calls.slice(0, 2).map(([, fields]) => Object.hasOwn(Object(fields), 'at'))).toEqual([false, true]);
});
