import { expect, test } from '@jest/globals';
import { sleep } from '../clock/clock.js';
import { SimClock } from '../simulation/sim-clock.js';
import { mapLimit } from './map-limit.js';

async function run(durations: readonly number[], failing?: number) {
  const clock = new SimClock();
  const events: unknown[] = [];
  const record = (event: unknown) => events.push(event);
  mapLimit(durations, 2, async (ms, index) => {
    record(`start ${index}`);
    await sleep(clock, ms);
    record(`end ${index}`);
    if (index === failing) throw new Error('failed');
    return ms;
  }).then(record, record);
  await clock.advance(1_000);
  return events;
}

test('runs a limited number of calls at a time, and keeps the order of the results', async () => {
  expect(await run([50, 10, 20])).toEqual(['start 0', 'start 1', 'end 1', 'start 2', 'end 2', 'end 0', [50, 10, 20]]);
});

test('after a failure, starts no more calls and waits for the running ones', async () => {
  expect(await run([50, 10, 20], 1)).toEqual(['start 0', 'start 1', 'end 1', 'end 0', new Error('failed')]);
});
