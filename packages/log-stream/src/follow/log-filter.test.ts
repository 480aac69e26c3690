import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { decodeStoredRecord, encodeStoredRecord } from '../history/stored-record.js';
import type { PublishedRecord } from '../hub/published-record.js';
import type { LogRecord } from '../record/log-record.js';
import { LogFilter } from './log-filter.js';

const live: LogRecord = {
  level: 'info',
  time: 1,
  name: '',
  message: 'm',
  implied: [['user', { name: 'ada' }]],
  fields: {
    req: { id: 7, big: 2n ** 63n, tags: ['a', 'b'], headers: { 'x.trace': 't' } },
    session: { key: 'k', toJSON: () => 'redacted' },
  },
};

test.each([
  ['req.id', '7', true],
  ['req.id', '8', false],
  ['req.big', '9223372036854775808', true],
  ['req.tags.1', 'b', true],
  ['req.headers.x.trace', 't', true],
  ['user.name', 'ada', true],
  ['req.missing', '<nil>', false],
  ['session.key', 'k', false],
])('field.%s=%s is %s for a live record and in the history', (key, text, expected) => {
  const filter = new LogFilter({ fields: [[key, text]] }, { clock: new SimClock() });
  const records = [live, decodeStoredRecord(encodeStoredRecord(1, live))?.record];
  expect(records.map((record) => filter.accepts({ record } as PublishedRecord))).toEqual([expected, expected]);
});
