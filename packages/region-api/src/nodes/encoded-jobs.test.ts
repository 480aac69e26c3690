import { expect, test } from '@jest/globals';
import { JOB_WIRE, type Job } from '@steppe/domain';
import { encodeJson } from '@steppe/values';
import { EncodedJobs } from './encoded-jobs.js';

const JOB: Job = { ...JOB_WIRE.empty, id: 'web' };

test.each<Partial<Job>>([{ version: 1 }, { status: 'dead' }, { stable: true }])(
  'a job is encoded once, and again after the change %j',
  (change) => {
    const { encode } = new EncodedJobs();
    expect(encode(JOB)).toBe(encode(JOB));
    const changed = { ...JOB, ...change };
    expect(encode(changed).compact).toBe(encodeJson(JOB_WIRE.encode(changed)));
  },
);

test('a job that is larger than the cache is not kept', () => {
  const { encode } = new EncodedJobs();
  const large = { ...JOB, name: 'x'.repeat(3_000_000) };
  expect(new Set([encode(large), encode(large)]).size).toBe(2);
});
