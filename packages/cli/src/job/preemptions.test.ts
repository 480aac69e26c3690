import { expect, test } from '@jest/globals';
import { allocOf } from '../testing/job-shapes.js';
import { preemptionTable } from './preemptions.js';

const allocs = (count: number, jobs: number) =>
  Array.from({ length: count }, (_, i) =>
    allocOf({ ID: `a${i}`, JobID: `job-${i % jobs}`, Namespace: 'team', JobType: i % 2 === 0 ? 'batch' : 'service' }),
  );

test('lists a few allocations, and counts many by job or by type', () => {
  expect(preemptionTable(allocs(2, 2)).split('\n')).toEqual([
    'Alloc ID  Job ID  Task Group',
    'a0        job-0   app',
    'a1        job-1   app',
  ]);
  expect(preemptionTable(allocs(11, 2)).split('\n')).toEqual([
    'Job ID  Namespace  Job Type  Preemptions',
    'job-0   team       batch     6',
    'job-1   team       service   5',
  ]);
  expect(preemptionTable(allocs(12, 12)).split('\n')).toEqual(['Job Type  Preemptions', 'batch     6', 'service   6']);
});
