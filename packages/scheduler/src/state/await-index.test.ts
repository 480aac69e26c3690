import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { awaitIndex } from './await-index.js';

/** Waits for index 3 of a state that announces its changes. */
function setUp() {
  const clock = new SimClock();
  const aborter = new AbortController();
  const listeners = new Set<() => void>();
  let index = 1;
  const onDidChange = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const outcome = awaitIndex(3, () => index, { timeoutMs: 5_000, signal: aborter.signal, clock, onDidChange }).then(
    () => index,
    (error: unknown) => error,
  );
  const commit = (): void => {
    index += 1;
    for (const listener of listeners) listener();
  };
  return { clock, aborter, outcome, commit, leftOver: () => clock.pending + listeners.size };
}

test('resolves with the change that reaches the index, without any time passing', async () => {
  const { clock, outcome, commit, leftOver } = setUp();
  commit();
  await clock.advance(0);
  commit();
  expect([await outcome, leftOver()]).toEqual([3, 0]);
});

test('rejects after the timeout', async () => {
  const { clock, outcome, leftOver } = setUp();
  await clock.advance(5_000);
  expect([await outcome, leftOver()]).toMatchObject([{ code: 'STATE_BEHIND' }, 0]);
});

test('rejects with the reason of an abort', async () => {
  const { aborter, outcome, leftOver } = setUp();
  const reason = new Error('the worker is stopping');
  aborter.abort(reason);
  expect([await outcome, leftOver()]).toEqual([reason, 0]);
});
