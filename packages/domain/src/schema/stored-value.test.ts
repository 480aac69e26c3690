import { expect, test } from '@jest/globals';
import { encodeJson } from '@steppe/values';
import * as v from 'valibot';
import { fillJob } from '../job/document/fill-job.js';
import { JOB_WIRE } from '../job/job.js';
import { vectorNames, writtenJob } from '../job/testing/recorded-jobs.js';
import { duration, list, object, optional, text, textMap, wireSchema } from '../wire/wire-schema.js';
import { plainSchema } from './plain-schema.js';
import { fields, integer, record } from './schema-parts.js';
import { decodeStored } from './stored-value.js';

const STEP = wireSchema({ waitMs: duration('Wait', 5), env: textMap('Env') });
const PLAN = wireSchema({
  id: text('ID'),
  note: optional(text('Note')),
  first: object('First', STEP),
  steps: list('Steps', STEP),
});
const decode = (value: unknown) => decodeStored(plainSchema(PLAN), value, { name: 'plan', required: ['id'] });

test('adds absent fields at any depth, and keeps unknown ones', () => {
  expect(decode({ id: 'a', note: null, steps: [{ later: 1 }] })).toStrictEqual({
    id: 'a',
    steps: [{ waitMs: 5, env: {}, later: 1 }],
  });
});

test.each([
  [[], 'plan must be an object'],
  [{ id: null }, 'plan.id must be present'],
  [{ id: 'a', steps: {} }, 'plan.steps must be a list'],
  [{ id: 'a', steps: [null] }, 'plan.steps[] must be an object'],
  [{ id: 'a', first: { env: { secret: 1 } } }, 'plan.first.env[] must be a string'],
])('refuses %j', (value, message) => {
  expect(() => decode(value)).toThrow(expect.objectContaining({ code: 'FIELD_INVALID', message }));
});

const DISK = fields({
  kind: v.picklist(['ssd', 'hdd']),
  sizeMb: integer(1, 100),
  labels: record(v.string()),
  isShared: v.exactOptional(v.boolean()),
});

test('gives missing fields their zero value, unless they are optional', () => {
  expect(decodeStored(DISK, { kind: 'ssd' }, { name: 'disk' })).toStrictEqual({ kind: 'ssd', sizeMb: 0, labels: {} });
});

test('reads values that only another release accepts in a request', () => {
  const disk = { kind: 'tape', sizeMb: 101, labels: {} };
  expect(v.safeParse(DISK, disk).issues).toHaveLength(2);
  expect(decodeStored(DISK, { ...disk }, { name: 'disk' })).toStrictEqual(disk);
});

test('accepts every recorded job as clients store it, and adds nothing', () => {
  const names = vectorNames('canonical.json');
  expect(names.length).toBeGreaterThan(20);
  for (const name of names) {
    const stored = encodeJson(JOB_WIRE.decode(fillJob(writtenJob(name)), 'Job'));
    expect(decodeStored(plainSchema(JOB_WIRE), JSON.parse(stored), { name })).toEqual(JSON.parse(stored));
  }
});
