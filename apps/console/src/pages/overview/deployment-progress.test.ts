import { expect, test } from '@jest/globals';
import type { DeploymentState } from '@steppe/api';
import { progressOf } from './deployment-progress.js';

const GROUP = { DesiredCanaries: 0, DesiredTotal: 3, HealthyAllocs: 0, UnhealthyAllocs: 0 } as DeploymentState;

test.each<[Partial<DeploymentState>, object]>([
  [
    { HealthyAllocs: 1, UnhealthyAllocs: 9 },
    { text: '1 of 6 healthy', unhealthy: 5, needsPromotion: false },
  ],
  [
    { DesiredCanaries: 1, HealthyAllocs: 1 },
    { text: '1 of 1 canary healthy', needsPromotion: true },
  ],
  [{ DesiredCanaries: 1, HealthyAllocs: 1, AutoPromote: true }, { needsPromotion: false }],
  [
    { DesiredCanaries: 1, HealthyAllocs: 1, Promoted: true },
    { text: '1 of 6 healthy', needsPromotion: false },
  ],
])('the progress with a group %j', (changes, expected) => {
  const TaskGroups = { changed: { ...GROUP, ...changes }, other: GROUP };
  expect(progressOf({ Status: 'running', TaskGroups })).toMatchObject({ ...expected });
});
