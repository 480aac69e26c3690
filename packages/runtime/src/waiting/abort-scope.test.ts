import { expect, jest, test } from '@jest/globals';
import { getEventListeners } from 'node:events';
import { sleep } from '../clock/clock.js';
import { SimClock } from '../simulation/sim-clock.js';
import { abortable, AbortScope, onAbort, raceDeadline, withDeadline, withSignals } from './abort-scope.js';

const listeners = (signal: AbortSignal) => getEventListeners(signal, 'abort').length;
const never = () => new Promise<never>(() => undefined);

test('a scope aborts with the reason of the first signal, and then follows no other', () => {
  const [first, second] = [new AbortController(), new AbortController()];
  const scope = new AbortScope({ signals: [first.signal, undefined, second.signal] });
  second.abort('second');
  expect([scope.signal.reason, scope.isExpired, listeners(first.signal)]).toEqual(['second', false, 0]);
});

test('a signal that has aborted already leaves no listener or timer', () => {
  const setTimer = jest.fn<SimClock['setTimer']>();
  const { signal } = new AbortController();
  const scope = new AbortScope({
    clock: { setTimer },
    timeoutMs: 1,
    signals: [signal, AbortSignal.abort('early'), signal],
  });
  expect([scope.signal.reason, listeners(signal), setTimer.mock.calls]).toEqual(['early', 0, []]);
});

test('any number of scopes share one listener, which the last one removes', () => {
  const parent = new AbortController();
  const create = () => Array.from({ length: 100 }, () => new AbortScope({ signals: [parent.signal] }));
  const released = create();
  expect(listeners(parent.signal)).toBe(1);
  for (const scope of released) scope.release();
  expect(listeners(parent.signal)).toBe(0);
  const following = create();
  parent.abort();
  expect(released.some(({ signal }) => signal.aborted)).toBe(false);
  expect(following.every(({ signal }) => signal.aborted)).toBe(true);
});

test('unsubscribing twice does not affect a later subscriber', () => {
  const parent = new AbortController();
  const callback = jest.fn();
  const unsubscribe = onAbort(parent.signal, callback);
  unsubscribe();
  onAbort(parent.signal, callback);
  unsubscribe();
  parent.abort('stop');
  expect(callback.mock.calls).toEqual([['stop']]);
});

test('a deadline can be moved and cleared', async () => {
  const clock = new SimClock();
  const deadline = { clock, timeoutMs: 100 };
  const [moved, cleared] = [new AbortScope(deadline), new AbortScope(deadline)];
  await clock.advance(99);
  moved.setDeadline(deadline);
  cleared.clearDeadline();
  await clock.advance(99);
  expect(moved.isExpired).toBe(false);
  await clock.advance(1);
  expect([moved.isExpired, cleared.isExpired]).toEqual([true, false]);
  expect(moved.signal.reason).toMatchObject({ name: 'TimeoutError', message: 'timed out after 100 ms' });
});

test('withDeadline waits for work that ignores its signal, and raceDeadline does not', async () => {
  const clock = new SimClock();
  const deadline = { clock, timeoutMs: 100, reason: () => 'late' };
  const work = (signal: AbortSignal) => sleep(clock, 200).then(() => signal.aborted);
  const results = Promise.allSettled([withDeadline(deadline, work), raceDeadline(deadline, work)]);
  await clock.advance(200);
  expect(await results).toMatchObject([{ value: true }, { reason: 'late' }]);
});

test('raceDeadline starts no work after an abort', async () => {
  const work = jest.fn();
  const deadline = { clock: new SimClock(), timeoutMs: 1, signals: [AbortSignal.abort('early')] };
  await expect(raceDeadline(deadline, work)).rejects.toBe('early');
  expect(work).not.toHaveBeenCalled();
});

test('work leaves nothing on a long-lived signal, however it ends', async () => {
  const clock = new SimClock();
  const { signal } = new AbortController();
  const results = Promise.allSettled([
    withSignals([signal], (inner) => inner.addEventListener('abort', () => undefined)),
    withSignals([signal], () => JSON.parse('{')),
    raceDeadline({ clock, timeoutMs: 1, signals: [signal] }, never),
    abortable(Promise.reject(new Error('failed')), signal),
  ]);
  await clock.advance(1);
  await results;
  expect(listeners(signal)).toBe(0);
});
