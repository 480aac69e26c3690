import { expect, test } from '@jest/globals';
import { canonicalJob, JOB_WIRE, type Job } from '@steppe/domain';
import { jobSpec } from '@steppe/testing';
import { changeProblem } from './change-problem.js';

const jobOf = (changes: object): Job =>
  canonicalJob(JOB_WIRE.decode(jobSpec('web', { job: changes }), 'Job'), { priority: 50, region: 'global' });

test.each<[object, object, string | undefined]>([
  [{}, { Priority: 60 }, undefined],
  [{}, { Type: 'batch' }, 'cannot update job from type "service" to "batch"'],
  [
    { Type: 'batch' },
    { Type: 'batch', Periodic: { Spec: '@daily' } },
    'cannot update non-periodic job to being periodic',
  ],
  [
    { Type: 'batch', ParameterizedJob: {} },
    { Type: 'batch' },
    'cannot update parameterized job to being non-parameterized',
  ],
])('updating a job from %j to %j: %s', (before, after, problem) => {
  expect(changeProblem(jobOf(after), jobOf(before))).toBe(problem);
});
