import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { waitForEngine } from './wait-for-engine.js';

test.each([
  [false, false, true, 0],
  [true, false, true, 1],
  [true, true, false, 1],
])('after a reboot: %s, aborted: %s, a late engine is usable: %s', async (afterReboot, isAborted, isUsable, events) => {
  const clock = new SimClock();
  const ping = async () => {
    if (clock.monotonic() < 10_000) throw new Error('ECONNREFUSED');
  };
  const abort = new AbortController();
  const reports: string[] = [];
  const task = { afterReboot, signal: abort.signal, report: (text: string) => void reports.push(text) };
  const waited = waitForEngine(task, { clock, engine: { ping } });
  await clock.advance(1_000);
  if (isAborted) abort.abort();
  await clock.advance(20_000);
  await expect(waited).resolves.toBe(isUsable);
  expect(reports).toEqual(Array(events).fill('Waiting for the container engine: ECONNREFUSED'));
});
