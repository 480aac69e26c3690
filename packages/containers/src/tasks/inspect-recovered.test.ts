import { expect, test } from '@jest/globals';
import { silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { inspectRecovered } from './inspect-recovered.js';

/** An engine that starts after ten seconds, without the container. */
function lateEngine() {
  const clock = new SimClock();
  const inspect = async () => {
    if (clock.monotonic() < 10_000) throw new Error('ECONNREFUSED');
    return undefined;
  };
  return { clock, engine: { inspect }, logger: silentLogger };
}

test.each([
  [false, false, 'unknown'],
  [true, false, undefined],
  [true, true, 'unknown'],
])('after a reboot: %s, aborted: %s, the container of a late engine is %s', async (afterReboot, isAborted, found) => {
  const deps = lateEngine();
  const abort = new AbortController();
  const inspected = inspectRecovered('c', { afterReboot, signal: abort.signal }, deps);
  await deps.clock.advance(1_000);
  if (isAborted) abort.abort();
  await deps.clock.advance(20_000);
  await expect(inspected).resolves.toBe(found);
});
