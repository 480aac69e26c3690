import { expect, test } from '@jest/globals';
import type { LogFields } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { Redactor } from '@steppe/values/log-values/internal';
import fc from 'fast-check';
import { createLogStream } from '../create-log-stream.js';
import { escapeAny, escapeJson } from '../format/json-string.js';
import type { PublishedRecord } from '../hub/published-record.js';
import { withErrorDetails } from './error-details.js';

const REDACT = ['pin', 'user.id'];
const JSON_LINE = { json: true, location: false };
const TEXT_LINE = { json: false, location: false };
const PIECES = [
  'plain words ',
  'a',
  '"',
  '\\',
  '\n',
  '<',
  '\x7f',
  'é',
  '\u061c',
  '東京',
  '\u202e',
  '🎉',
  '\ud83d',
  '\udc00',
];
const URLS = ['https://ada:hunter2@db/', '/a?token=hunter2', '/a?page=1', 'password', 'Authorization'];
const KEYS = 'a b c d Z é 7 @level password token apiKey key name value pin user id headers _header socket __proto__';

const text = fc.array(fc.constantFrom(...PIECES), { maxLength: 24, size: 'max' }).map((pieces) => pieces.join(''));
const key = fc.constantFrom(...KEYS.split(' '), '', 'a"b', '\u{1f389}', '\uffff');
const scalar = fc.oneof(text, fc.constantFrom<unknown>(...URLS, null, undefined, true, 1n), fc.double(), fc.integer());
const objectOf = (value: fc.Arbitrary<unknown>): fc.Arbitrary<LogFields> =>
  fc.array(fc.tuple(key, value), { maxLength: 6 }).map((entries) => Object.fromEntries(entries));
const other = fc.oneof(objectOf(scalar), fc.array(scalar), fc.constantFrom(new Date(0), new Error(URLS[0]), String));
const fields = fc.oneof(objectOf(scalar), objectOf(fc.oneof(scalar, scalar, other)));

const start = () => {
  const log = createLogStream({ name: 'n', output: false, redact: REDACT, clock: new SimClock() });
  const records: PublishedRecord[] = [];
  log.hub.addRecordSink({ write: (record) => records.push(record) });
  return { ...log, records };
};

test('the quick escapes are the general ones, for each character and for any mix', () => {
  const all = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code));
  expect(all.filter((char) => escapeJson(char) !== escapeAny(char))).toEqual([]);
  const long = all.slice(0, 128).map((char) => char.padStart(40));
  expect(long.map(escapeJson)).toEqual(long.map(escapeAny));
  fc.assert(
    fc.property(text, (given) => escapeJson(given) === escapeAny(given)),
    { numRuns: 1_000 },
  );
});

test('the fast path has the redaction and the bytes of the general one, also from the history', async () => {
  const call = fc.tuple(fc.nat(2), fc.oneof(text, fc.constantFrom(...URLS)), fields);
  await fc.assert(
    fc.asyncProperty(fields, fields, fc.array(call, { minLength: 4 }), async (first, second, calls) => {
      const { logger, hub, history, records } = start();
      const loggers = [logger, logger.with(first), logger.named('b').with(first).with(second)];
      for (const [n, message, given] of calls) loggers[n]?.info(message, given);
      const past = [];
      for await (const batch of history?.read(0, new AbortController()) ?? []) past.push(...batch);
      for (const [n, [, message, given]] of calls.entries()) {
        const redactor = new Redactor(REDACT);
        const published = records[n] as PublishedRecord;
        const shown = withErrorDetails(redactor.fields(given), redactor);
        const general = { ...published.record, message: redactor.value(message) as string, fields: shown };
        // A line that may have a location is sorted as a whole.
        const lines = [hub.formats.json(general, { location: true }), hub.formats.text(general, TEXT_LINE)];
        expect([published.line(JSON_LINE), published.line(TEXT_LINE)]).toEqual(lines);
        const { record } = past[n] ?? published;
        expect([hub.formats.json(record, JSON_LINE), hub.formats.text(record, TEXT_LINE)]).toEqual(lines);
      }
    }),
    { numRuns: 200 },
  );
});

test('a sink that reads a record later does not see what the caller has changed since', () => {
  const { logger, records } = start();
  const create = () => ({
    list: [{ n: 1 }],
    map: new Map([['a', [1]]]),
    set: new Set([1]),
    at: new Date(0),
    bytes: Buffer.from('a'),
  });
  const [bound, given, instance] = [
    { n: 1 },
    { n: 1, data: create() },
    new (class {
      n = 1;
    })(),
  ];
  logger.with({ bound }).info('m', given);
  logger.info('m', { instance });
  bound.n = given.n = instance.n = given.data.bytes[0] = 2;
  Object.assign(given.data.list[0] ?? {}, { password: 'hunter2' });
  given.data.map.get('a')?.push(2);
  given.data.set.add(2);
  given.data.at.setTime(2);
  expect(records[0]?.record).toMatchObject({ implied: [['bound', { n: 1 }]] });
  expect(records[0]?.record.fields).toEqual({ n: 1, data: create() });
  expect(records[0]?.line(JSON_LINE)).toContain('"list":[{"n":1}]');
  expect(records[1]?.line(TEXT_LINE)).toContain('instance="{\\"n\\":1}"');
});

test('a reader of the history keeps its records while newer ones displace them', async () => {
  const { logger, history } = createLogStream({ output: false, historyBytes: 100_000 });
  const logMany = (from: number): void => {
    for (let n = from; n < from + 5_000; n += 1) logger.info('m', { n });
  };
  logMany(0);
  const numbers: unknown[] = [];
  for await (const batch of history?.read(0, new AbortController()) ?? []) {
    numbers.push(...batch.map(({ record }) => record.fields['n']));
    logMany(5_000);
  }
  expect(numbers.length).toBeGreaterThan(1_024);
  expect(numbers).toEqual(numbers.map((_, n) => 5_000 - numbers.length + n));
});
