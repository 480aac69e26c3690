import { expect, test } from '@jest/globals';
import { silentLogger, noMetrics } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import type { ApiCall } from '../request/api-call.js';
import { WorkGate } from './work-gate.js';

/** Lets a flood, and then one request of an operator, arrive within one turn of the event loop. */
async function arrive(count: number, { turnMs, waitedMs }: { readonly turnMs: number; readonly waitedMs: number }) {
  let nowMs = 0;
  const clock = Object.assign(new SimClock(), { monotonic: () => nowMs });
  const limits = { concurrent: 32, queued: 100, maxWaitMs: 3_000 };
  const gate = new WorkGate(limits, { clock, logger: silentLogger, metrics: noMetrics }, clock);
  const order: string[] = [];
  const send = async (token: string) => {
    const intake = gate.awaitIntake({ method: 'PUT', token: new Secret(token), forwardedFor: '10.0.0.1' } as ApiCall);
    nowMs = turnMs;
    if (intake === undefined) return void order.push('at once');
    await intake.then(
      () => order.push(token),
      () => order.push('refused'),
    );
  };
  const sent = [...Array.from({ length: count }, () => send('flood')), send('operator')];
  nowMs += waitedMs;
  await Promise.all(sent);
  return { order, count: (outcome: string) => order.filter((each) => each === outcome).length, gate };
}

test('reads all requests of a short turn at once', async () => {
  expect((await arrive(500, { turnMs: 10, waitedMs: 0 })).count('at once')).toBe(501);
});

test('reads only some requests of a long turn, and then each token in turn', async () => {
  const { order, count } = await arrive(500, { turnMs: 30, waitedMs: 0 });
  expect([count('at once'), order.indexOf('operator'), count('refused')]).toEqual([64, 65, 0]);
});

test('refuses what has waited long, while its token has a full queue behind it', async () => {
  const { count, gate } = await arrive(564, { turnMs: 30, waitedMs: 3_001 });
  expect([count('refused'), count('flood'), count('operator')]).toEqual([400, 100, 1]);
  expect(gate.refusals.message).toContain('(400) came from address:10.0.0.1');
});
