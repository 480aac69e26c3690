import { expect, test } from '@jest/globals';
import { encodeJson } from '@steppe/values';
import { fillJob } from '../job/document/fill-job.js';
import { JOB_WIRE } from '../job/job.js';
import { vectorNames, writtenJob } from '../job/testing/recorded-jobs.js';
import { decodeStored } from './stored-value.js';
import { duration, list, object, optional, text, textMap, wireSchema } from './wire-schema.js';

const STEP = wireSchema({ waitMs: duration('Wait', 5), env: textMap('Env') });
const PLAN = wireSchema({
  id: text('ID'),
  note: optional(text('Note')),
  first: object('First', STEP),
  steps: list('Steps', STEP),
});
const decode = (value: unknown) => decodeStored(PLAN, value, { name: 'plan', required: ['id'] });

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

test('accepts every recorded job as clients store it, and adds nothing', () => {
  const names = vectorNames('canonical.json');
  expect(names.length).toBeGreaterThan(20);
  for (const name of names) {
    const stored = encodeJson(JOB_WIRE.decode(fillJob(writtenJob(name)), 'Job'));
    expect(decodeStored(JOB_WIRE, JSON.parse(stored), { name })).toEqual(JSON.parse(stored));
  }
});
