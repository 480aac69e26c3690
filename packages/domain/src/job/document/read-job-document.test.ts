import { describe, expect, test } from '@jest/globals';
import { vectorNames, withoutNulls, writtenJob } from '../testing/recorded-jobs.js';
import { readJobDocument } from './read-job-document.js';

describe('readJobDocument', () => {
  test.each(vectorNames('json'))('returns what was written: %s', (name) => {
    const job = writtenJob(name);
    expect(withoutNulls(readJobDocument(job))).toEqual(withoutNulls(job));
  });

  test('includes every field, with null for those not given', () => {
    expect(readJobDocument({ ID: 'job-smallest', Name: 'job-smallest' })).toEqual(writtenJob('job-smallest'));
  });

  test('matches names in any letter case, and ignores unknown fields', () => {
    const job = readJobDocument({ id: 'a', ID: 'b', iD: 'c', Unknown: 1, taskGROUPS: [{ COUNT: 0 }] });
    expect(withoutNulls(job)).toEqual({ ID: 'c', Dispatched: false, TaskGroups: [{ Count: 0 }] });
  });

  test('reads null as absent, and as an empty value in maps', () => {
    const job = readJobDocument({ ID: null, Meta: { a: null }, TaskGroups: [{ Tasks: [{ Config: { a: null } }] }] });
    expect(job).toMatchObject({ ID: null, Meta: { a: '' }, TaskGroups: [{ Tasks: [{ Config: { a: null } }] }] });
  });

  test('accepts map keys that are also properties of all objects', () => {
    const job = readJobDocument(JSON.parse('{"Meta": {"__proto__": "a"}}'));
    expect(JSON.stringify(job['Meta'])).toBe('{"__proto__":"a"}');
  });

  const deep = (levels: number): unknown => JSON.parse('['.repeat(levels) + ']'.repeat(levels));

  test.each<[unknown, string]>([
    [[], 'Job must be an object, got []'],
    [{ Priority: '50' }, 'Job.Priority must be an integer, got "50"'],
    [{ Priority: 5.5 }, 'Job.Priority must be an integer, got 5.5'],
    [{ Name: 5 }, 'Job.Name must be a string, got 5'],
    [{ AllAtOnce: 1 }, 'Job.AllAtOnce must be true or false, got 1'],
    [{ Meta: { a: 1 } }, 'Job.Meta.a must be a string, got 1'],
    [{ Datacenters: 'dc1' }, 'Job.Datacenters must be a list, got "dc1"'],
    [{ Payload: '?' }, 'Job.Payload must be a base64 string, got "?"'],
    [
      { TaskGroups: [{ MaxRunDuration: '5s' }] },
      'Job.TaskGroups[0].MaxRunDuration must be a whole number of nanoseconds, got "5s"',
    ],
    [{ taskgroups: [null] }, 'Job.TaskGroups[0] must be an object, got null'],
    [{ Name: deep(50_000) }, '[0] is nested more than 100 levels deep'],
  ])('rejects invalid input %#: %s', (json, message) => {
    expect(() => readJobDocument(json)).toThrow(message);
  });
});
