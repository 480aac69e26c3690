import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { pino, stdSerializers, type LoggerOptions } from 'pino';
import { createLogStream } from '../create-log-stream.js';
import { pinoDestination } from './pino-destination.js';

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
