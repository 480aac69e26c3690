import { expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { pino, stdSerializers, type LoggerOptions } from 'pino';
import { createLogStream } from '../create-log-stream.js';
import { pinoDestination, type PinoDestination } from './pino-destination.js';
import { WinstonTransport } from './winston-transport.js';

const NOW = Date.UTC(2031, 0, 1);
const EARLIER = Date.UTC(2030, 4, 6, 7, 8, 9);

function recordOf(options: LoggerOptions, fields: object = {}): Readonly<Record<string, string>> {
  let line = '';
  const output = { write: (text: string) => (line = text) };
  const { logger } = createLogStream({ json: true, output, clock: new SimClock(NOW) });
  pino(options, pinoDestination(logger)).error(fields, 'failed');
  return JSON.parse(line) as Record<string, string>;
}

test('a field named level does not replace the level', () => {
  expect(recordOf({}, { level: 'gold' })).toMatchObject({ '@level': 'error', level: 'gold' });
  expect(recordOf({})).not.toHaveProperty('level');
});

test('the message and the error may have other keys', () => {
  const options = { messageKey: 'message', errorKey: 'failure', serializers: { failure: stdSerializers.err } };
  expect(recordOf(options, { failure: new Error('not charged') })).toMatchObject({
    '@message': 'failed',
    failure: 'not charged',
    'failure.stack': expect.stringMatching(/^Error: not charged\n +at /),
  });
});

test.each([
  ['the default serializer', stdSerializers.err],
  ['errWithCause', stdSerializers.errWithCause],
])('an error keeps its stack, causes and properties with %s', (_, err) => {
  const cause = new Error('no route', { cause: new TypeError('bad address') });
  const error = Object.assign(new Error('not charged', { cause }), { code: 'E_PAY' });
  const record = recordOf({ serializers: { err } }, { err: error });
  expect(record).toMatchObject({ error: expect.stringMatching(/^not charged/), 'error.code': 'E_PAY' });
  expect(record['error.stack']).toMatch(
    /^Error: not charged\n +at .*\ncaused by: Error: no route\n +at .*\ncaused by: TypeError: bad address\n +at /s,
  );
});

test.each([
  [`${EARLIER}`, EARLIER],
  [`${EARLIER / 1_000}`, EARLIER],
  [`"${new Date(EARLIER).toISOString()}"`, EARLIER],
  ['"at noon"', NOW],
  ['1e300', NOW],
  ['-5', NOW],
])('the time %s becomes %d', (time, expected) => {
  expect(Date.parse(recordOf({ timestamp: () => `,"time":${time}` })['@timestamp'] ?? '')).toBe(expected);
});

test.each([
  ['with its metadata', (destination: PinoDestination) => destination],
  ['as text', (destination: PinoDestination) => ({ write: (line: string) => destination.write(line) })],
])('the fields of a call do not speak for a record that pino passes %s', (_, wrap) => {
  const write = jest.fn<(line: string) => void>();
  const { logger } = createLogStream({ json: true, output: { write }, zoneOffsetMinutes: () => 0 });
  const fields = { level: 50, time: 2e12, name: 'ada', msg: 'other', hostname: 'db', user: { name: 'bo', time: 1 } };
  pino({ name: 'shop', timestamp: () => ',"time":1000000000000' }, wrap(pinoDestination(logger))).info(fields, 'm');
  const own = { '@level': 'info', '@message': 'm', '@module': 'shop', '@timestamp': '2001-09-09T01:46:40.000000Z' };
  expect(JSON.parse(write.mock.calls[0]?.[0] ?? '')).toEqual({ ...own, ...fields });
});

test('only a pino logger or its child names a record, and a field does not replace its severity or message', () => {
  const lines: string[] = [];
  const { logger } = createLogStream({ output: { write: (line) => lines.push(line.replace(/^\S+ /, '')) } });
  const destination = pinoDestination(logger);
  pino({}, destination).info({ name: 'ada' }, 'm');
  pino({ name: 'shop' }, destination).child({ name: 'db' }).info({ name: 'ada' }, 'm');
  const formatters = { level: (severity: string) => ({ severity }) };
  pino({ formatters, messageKey: 'message' }, destination).warn({ level: 'error', msg: 'other' }, 'm');
  expect(lines).toEqual([
    '[INFO]  m: name=ada\n',
    '[INFO]  db: m: name=ada\n',
    '[WARN]  m: level=error msg=other severity=warn\n',
  ]);
});

test('the fields of a call do not speak for a record of winston', () => {
  const write = jest.fn<(line: string) => void>();
  const meta = { label: 'audit', message: 'and paid' };
  const info = { ...meta, level: 'info', message: 'ordered and paid', [Symbol.for('splat')]: [meta] };
  new WinstonTransport(createLogStream({ output: { write } }).logger).log(info, () => undefined);
  expect(write.mock.calls[0]?.[0]).toMatch(/\[INFO\] {2}ordered: label=audit message="and paid"\n$/);
});
