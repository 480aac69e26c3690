import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import type { WireType } from '../../wire/wire-schema.js';
import { canonicalJob } from '../canonical-job.js';
import { JOB_WIRE } from '../job.js';
import { decodeJob, isFilled } from './decode-job.js';
import { fillJob } from './fill-job.js';
import { readGivenFields, readJobDocument } from './read-job-document.js';

const DEFAULTS = { priority: 40, region: 'west' };

/** JSON with about two thirds of the fields, and with the values that defaults depend on. */
function jsonOf(type: WireType, choices: Iterator<number, undefined>): unknown {
  const pick = <T>(...values: T[]): T => values[(choices.next().value ?? 0) % values.length] as T;
  switch (type.kind) {
    case 'object': {
      const fields = Object.values(type.schema.fields).filter(() => pick(true, true, false));
      return Object.fromEntries(fields.map((field) => [field.name, jsonOf(field.type, choices)]));
    }
    case 'list':
      return Array.from({ length: pick(0, 1, 1, 1, 2) }, () => jsonOf(type.of, choices));
    case 'map':
      return pick(true, false) ? { a: type.of.kind === 'list' ? ['b'] : jsonOf(type.of, choices) } : {};
    case 'text':
      return pick('', '', 'service', 'batch', 'system', 'signal', 'file', 'host');
    case 'bytes':
      return pick('', 'YQ==');
    case 'flag':
      return pick(true, false);
    default:
      return pick(0, -1, 1, 2e9);
  }
}

test('a job gets the same defaults as if its whole document were filled in', () => {
  fc.assert(
    fc.property(fc.infiniteStream(fc.noBias(fc.nat())), (choices) => {
      const json = jsonOf({ kind: 'object', schema: JOB_WIRE }, choices);
      const jobs = [decodeJob(readGivenFields(json)), JOB_WIRE.decode(fillJob(readJobDocument(json)), 'Job')];
      const [actual, expected] = jobs.map((job) => JSON.stringify([job, canonicalJob(job, DEFAULTS)], undefined, 1));
      expect(actual).toBe(expected);
    }),
    { numRuns: 100 },
  );
});

test('a header without values is rejected before it is stored', () => {
  const given = readGivenFields({ TaskGroups: [{ Services: [{ Checks: [{ Header: { Accept: [] } }] }] }] });
  expect(() => decodeJob(given)).toThrow('Header.Accept must be a list with at least one value');
});

test('an ordinary job is filled in once, and a changed copy again', () => {
  const job = decodeJob(readGivenFields({ ID: 'web', TaskGroups: [{ Tasks: [{}] }] }));
  expect(canonicalJob(job, DEFAULTS).taskGroups[0]?.restartPolicy).toBe(job.taskGroups[0]?.restartPolicy);
  expect(isFilled({ ...job })).toBe(false);
});
