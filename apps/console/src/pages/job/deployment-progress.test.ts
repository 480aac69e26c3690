import type { Deployment, DeploymentState } from '@steppe/api';
import { expect, test } from '@jest/globals';
import { failedDeployment, progressOf } from './deployment-progress.js';

const group = (counts: Partial<DeploymentState>) =>
  ({ DesiredTotal: 3, DesiredCanaries: 0, HealthyAllocs: 0, UnhealthyAllocs: 0, ...counts }) as DeploymentState;

test('replaced canaries do not count beyond those that are wanted', () => {
  expect(progressOf(group({ DesiredCanaries: 1, PlacedAllocs: 4, UnhealthyAllocs: 4 }))).toEqual({
    text: '0 of 1 canary healthy',
    total: 3,
    healthy: 0,
    starting: 0,
    unhealthy: 1,
  });
});

test('after the promotion, all allocations count', () => {
  const promoted = group({ DesiredCanaries: 1, Promoted: true, PlacedAllocs: 3, HealthyAllocs: 1 });
  expect(progressOf(promoted)).toMatchObject({ text: '1 of 3 healthy', starting: 2 });
});

test('a failed deployment matters until a user submits another version', () => {
  const failed = { JobVersion: 1, Status: 'failed', StatusDescription: 'Failed' } as Deployment;
  const reverted = { ...failed, StatusDescription: 'Failed - rolling back to job version 0' };
  const next = { JobVersion: 2, Status: 'successful', StatusDescription: '' } as Deployment;
  expect(failedDeployment({ Version: 1 }, [failed])).toBe(failed);
  expect(failedDeployment({ Version: 2 }, [next, failed])).toBeUndefined();
  expect(failedDeployment({ Version: 2 }, [next, reverted])).toBe(reverted);
  expect(failedDeployment({ Version: 3 }, [next, reverted])).toBeUndefined();
});
