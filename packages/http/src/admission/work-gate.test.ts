import { expect, test } from '@jest/globals';
import { silentLogger, noMetrics } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { WorkGate } from './work-gate.js';

/** Refuses a flood whose tokens were not accepted, and then one request of an operator, in one turn of the event loop. */
async function refuse(turnMs: number) {
  let nowMs = 0;
  const clock = Object.assign(new SimClock(), { monotonic: () => nowMs });
  const limits = { concurrent: 32, queued: 100, maxWaitMs: 3_000 };
  const gate = new WorkGate(limits, { clock, logger: silentLogger, metrics: noMetrics }, clock);
  const order: string[] = [];
  const send = async (account?: string) => {
    const slice = gate.awaitRefusal(account);
    nowMs = turnMs;
    if (slice === undefined) order.push('at once');
    else await slice.then(() => order.push(account ?? 'flood'));
  };
  await Promise.all([...Array.from({ length: 500 }, () => send()), send('operator')]);
  return order;
}

test('sends all errors of a short turn at once', async () => {
  expect(new Set(await refuse(10))).toEqual(new Set(['at once']));
});

test('defers the errors of a long turn, and then serves each account in turn', async () => {
  const order = await refuse(30);
  expect([order.slice(0, 4), order.length]).toEqual([['at once', 'flood', 'operator', 'flood'], 501]);
});
