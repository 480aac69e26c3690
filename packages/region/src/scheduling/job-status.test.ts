import { describe, expect, test } from '@jest/globals';
import { JOB_WIRE, type Allocation } from '@steppe/domain';
import { jobStatus } from './job-status.js';

type Alloc = Pick<Allocation, 'desiredStatus' | 'clientStatus'>;
const alloc = (desiredStatus: string, clientStatus: string): Alloc => ({ desiredStatus, clientStatus });

const { periodic, parameterized } = JOB_WIRE.decode({ Periodic: {}, ParameterizedJob: {} }, 'Job');

describe('jobStatus', () => {
  test.each<[string, { type?: string; stop?: boolean; allocs?: Alloc[]; evals?: string[] }, string]>([
    ['no evaluations or allocations yet', {}, 'pending'],
    ['pending evaluation', { evals: ['complete', 'pending'] }, 'pending'],
    ['blocked evaluation', { evals: ['blocked'] }, 'pending'],
    [
      'running allocation',
      { allocs: [alloc('stop', 'complete'), alloc('run', 'running')], evals: ['pending'] },
      'running',
    ],
    ['told to stop, still shutting down', { stop: true, allocs: [alloc('stop', 'running')] }, 'dead'],
    ['everything has ended', { allocs: [alloc('run', 'complete')], evals: ['complete'] }, 'dead'],
    ['stopped, and everything garbage collected', { stop: true }, 'dead'],
    ['system', { type: 'system' }, 'running'],
    ['system, stopped', { type: 'system', stop: true, allocs: [alloc('run', 'running')] }, 'dead'],
    ['sysbatch is like batch', { type: 'sysbatch', evals: ['complete'] }, 'dead'],
  ])('%s', (_, { type = 'service', stop = false, allocs = [], evals = [] }, status) => {
    expect(
      jobStatus(
        { type, stop },
        allocs,
        evals.map((each) => ({ status: each })),
      ),
    ).toBe(status);
  });

  test('is running as long as a deployment is active, even without allocations', () => {
    const job = { type: 'service', stop: false };
    expect(jobStatus(job, [], [{ status: 'complete' }], [{ status: 'failed' }, { status: 'paused' }])).toBe('running');
    expect(jobStatus(job, [], [{ status: 'complete' }], [{ status: 'failed' }])).toBe('dead');
  });

  test.each([{ periodic }, { parameterized }])(
    'is running until stopped for a job that is only launched: %j',
    (launches) => {
      expect(jobStatus({ type: 'batch', stop: false, ...launches }, [], [])).toBe('running');
      expect(jobStatus({ type: 'batch', stop: true, ...launches }, [], [])).toBe('dead');
    },
  );
});
