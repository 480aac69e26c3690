import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { ListedRecord } from '../record/listed-record.js';
import { hubWith, readItems, shown } from '../testing/feed-tools.js';
import { MemoryRing } from './memory-ring.js';
import { RecordBlock } from './record-block.js';

const start = (maxBytes: number, maxAgeMs = 0) => {
  const clock = new SimClock();
  const history = new MemoryRing({ maxBytes, maxAgeMs }, { clock });
  return { clock, history, hub: hubWith(clock, history) };
};

test('reads the newest records that fit, in order', async () => {
  const run = start(4_000);
  const messages = Array.from({ length: 1_000 }, (_, n) => `${n}`);
  for (const message of messages) run.hub.logger('').info(message);
  // The last records all have the same size.
  const record = { time: run.clock.now(), level: 'info', name: '', message: '999', implied: [], fields: {} } as const;
  const fitting = Math.floor(4_000 / new RecordBlock().add(0, ListedRecord.of(record)));
  expect(fitting).toBeGreaterThan(20);
  expect(fitting).toBeLessThan(200);
  expect(shown(await readItems(run))).toEqual(messages.slice(-fitting));
});

test('finds records since a given time, and the last matching ones', async () => {
  const run = start(1e6, 60_000);
  run.hub.logger('').info('old');
  await run.clock.advance(40_000);
  run.hub.logger('').info('a');
  run.hub.logger('').warn('b');
  const { history, clock } = run;
  const first = await history.sequenceAt(clock.now() - 1_000);
  expect(shown(await readItems(run, { start: { kind: 'sequence', sequence: first } }))).toEqual(['a', 'b']);
  const range = { from: 0, to: first + 10 };
  expect(await history.tail(1, { ...range, accepts: ({ record }) => record.level === 'info' })).toBe(first);
  await clock.advance(30_000);
  expect(await history.tail(10, { ...range, accepts: () => true })).toBe(first);
});

test('the search for a tail lets other work run, and ends when its reader leaves', async () => {
  let ms = 0;
  const clock = Object.assign(new SimClock(), { monotonic: () => ms });
  const history = new MemoryRing({ maxBytes: 1e6, maxAgeMs: 0 }, { clock });
  const logger = hubWith(clock, history).logger('');
  for (let n = 0; n < 100; n += 1) logger.info('m');
  const leave = new AbortController();
  const found = history.tail(1, { from: 0, to: Infinity, accepts: () => (ms += 5) < 0 }, leave);
  leave.abort();
  await clock.advance(1);
  await found;
  expect(ms).toBe(10);
});

test.each([true, false])(
  'past records print as they did, although their objects have changed (json: %s)',
  async (json) => {
    const { hub, history } = start(1e6);
    const live = hub.subscribe({ level: 'info', json, location: true });
    const object = { n: 0 };
    const values = ['', '\ud83d', -1, 0.5, Number.NaN, true, false, null, 1n, [1], ['a b'], object, new Date(0), start];
    for (; object.n < 150; object.n += 1)
      hub
        .logger('a')
        .with({ object })
        .warn('m', { '': values[object.n % values.length] });
    for await (const batch of history.read(0, new AbortController())) {
      for (const { record } of batch)
        expect(hub.formats[json ? 'json' : 'text'](record, { location: true })).toBe(String(live.take()));
    }
    expect(live.size).toBe(0);
    expect(await history.tail(140, { from: 0, to: Infinity, accepts: () => true })).toBe(history.firstSequence + 10);
  },
);
