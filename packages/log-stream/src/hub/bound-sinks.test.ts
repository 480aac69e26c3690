import { expect, test } from '@jest/globals';
import { noMetrics, type Metrics, type RecordLevel } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { BoundSinks } from './bound-sinks.js';
import type { LogSink, RecordSink } from './log-hub.js';
import { LogHubImpl } from './log-hub-impl.js';

/** A hub with bound sinks, and an output that was added directly. */
function hubWith(sinks: readonly LogSink[], recordSinks: readonly RecordSink[] = []) {
  const clock = new SimClock();
  const errors = { count: 0 };
  const metrics: Metrics = { ...noMetrics, incrCounter: () => void (errors.count += 1) };
  const hub = new LogHubImpl({ level: 'info' }, { clock, metrics });
  const lines: string[] = [];
  hub.addSink({ write: (line) => void lines.push(messageText(line)) });
  const bound = new BoundSinks({ sinks, recordSinks, clock, metrics });
  bound.attach(hub);
  return { bound, clock, errors, hub, lines, logger: hub.logger('test') };
}

/** The line without time and level. */
const messageText = (line: string): string => line.trim().replace(/^\S+ \[\w+\] +/, '');

/** Drains the microtask queue. */
const settle = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

/** A sink that writes each line only when the test allows it. */
class SlowSink implements LogSink {
  readonly written: string[] = [];
  readonly #waiting: (() => void)[] = [];

  write(line: string): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(() => {
        this.written.push(messageText(line));
        resolve();
      });
    });
  }

  async finish(): Promise<void> {
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      next();
      await settle();
    }
  }

  close(): void {
    this.written.push('closed');
  }
}

test('passes on lines and records of the wanted levels', () => {
  const lines: string[] = [];
  const records: [RecordLevel, unknown][] = [];
  const { logger } = hubWith(
    [{ level: 'warn', write: (line) => void lines.push(messageText(line)) }],
    [{ level: 'debug', write: ({ record }) => void records.push([record.level, record.fields['n']]) }],
  );
  logger.trace('a', { n: 1 });
  logger.debug('b', { n: 2 });
  logger.info('c', { n: 3 });
  logger.warn('d', { n: 4 });
  expect(lines).toEqual(['test: d: n=4']);
  expect(records).toEqual([
    ['debug', 2],
    ['info', 3],
    ['warn', 4],
  ]);
});

test('a slow sink gets all lines in order, one at a time, and is closed after the last one', async () => {
  const sink = new SlowSink();
  const { bound, logger, lines } = hubWith([sink]);
  for (const message of ['a', 'b', 'c']) logger.info(message);
  expect(lines).toEqual(['test: a', 'test: b', 'test: c']);
  const closed = bound.close();
  logger.info('too late');
  await sink.finish();
  await closed;
  expect(sink.written).toEqual(['test: a', 'test: b', 'test: c', 'closed']);
});

test('loses the records that a slow sink cannot keep up with, and logs that once', async () => {
  const sink = new SlowSink();
  const { logger, lines, errors } = hubWith([sink]);
  for (let n = 0; n < 10_011; n += 1) logger.info('x');
  await settle();
  // Ten records, and the warning about them.
  expect(errors.count).toBe(11);
  expect(lines.filter((line) => line !== 'test: x')).toEqual([
    'agent: log sink is too slow, dropping records: sink=SlowSink',
  ]);
});

test.each([
  ['rejects', () => Promise.reject(new Error('no network'))],
  [
    'throws',
    () => {
      throw new Error('no network');
    },
  ],
])('a sink that %s harms nothing, and is logged once a minute', async (_, write) => {
  const { clock, errors, logger, lines } = hubWith([{ write }]);
  const warning = 'agent: log sink failed: error="no network"';
  for (const message of ['a', 'b']) logger.info(message);
  await settle();
  expect(lines).toEqual(['test: a', 'test: b', warning]);
  expect(errors.count).toBe(3);
  await clock.advance(60_000);
  logger.info('c');
  await settle();
  expect(lines.slice(3)).toEqual(['test: c', warning]);
});

test('does not wait forever for a sink that does not close, and logs one that fails to', async () => {
  const stuck: LogSink = { write: () => undefined, close: () => new Promise(() => undefined) };
  const broken: LogSink = { write: () => undefined, close: () => Promise.reject(new Error('disk full')) };
  const { bound, clock, lines } = hubWith([stuck, broken]);
  const closed = bound.close();
  await clock.advance(5_000);
  await closed;
  expect(lines).toEqual([
    'agent: log sink failed to close: error="disk full"',
    'agent: log sink did not close in time: timeout_ms=5000',
  ]);
  expect(clock.pending).toBe(0);
});

test('an asynchronous error of a sink that was added directly is only counted', async () => {
  const { errors, hub, lines, logger } = hubWith([]);
  hub.addSink({ write: () => Promise.reject(new Error('no network')) });
  logger.info('a');
  await settle();
  expect([errors.count, lines]).toEqual([1, ['test: a']]);
});

test('a failing sink is a fault until it writes again', async () => {
  let isDown = true;
  const { hub, logger } = hubWith([{ write: () => (isDown ? Promise.reject(new Error('down')) : undefined) }]);
  logger.info('lost');
  await settle();
  expect(hub.faults.messages).toEqual(['a log sink of an extension loses records']);
  isDown = false;
  logger.info('written');
  await settle();
  expect(hub.faults.messages).toEqual([]);
});
