import type { TaskState } from '@steppe/api';
import { expect, test } from '@jest/globals';
import type { Judged } from './square-state.js';
import { stateOf, worstFirst } from './square-state.js';

type Happened = readonly [second: number, type: string];

function running(events: readonly Happened[]): Judged {
  const Events = events.map(([second, Type]) => ({ Time: second * 1e9, Type, DisplayMessage: '' }));
  return { ClientStatus: 'running', TaskStates: { app: { State: 'running', Events } as unknown as TaskState } };
}
const crashAt = (second: number): readonly Happened[] => [
  [second, 'Terminated'],
  [second, 'Restarting'],
  [second + 1, 'Started'],
];

test('the problem that the server reports shows until it is over', () => {
  const Problem = { Status: 'restarted', Task: 'app', Reason: '', Until: '1970-01-01T00:01:00Z' } as const;
  expect(stateOf({ ClientStatus: 'running', Problem }, 59_000)).toBe('restarted');
  expect(stateOf({ ClientStatus: 'running', Problem }, 60_000)).toBe('running');
});

test('without one, a crash loop shows even while the task runs', () => {
  expect(stateOf(running(crashAt(10).slice(0, 2)), 9e6)).toBe('restarting');
  expect(stateOf(running([...crashAt(10), ...crashAt(20)]), 100_000)).toBe('restarting');
  expect(stateOf(running([...crashAt(10), ...crashAt(20)]), 400_000)).toBe('running');
});

test('a restart that a user has asked for is no crash', () => {
  expect(stateOf(running([[9, 'Restart Signaled'], ...crashAt(10).slice(0, 2)]), 12_000)).toBe('running');
});

test('the verdict of a deployment counts', () => {
  const DeploymentStatus = { Healthy: false, Canary: false, ModifyIndex: 1, Timestamp: '' };
  expect(stateOf({ ClientStatus: 'running', DeploymentStatus }, 0)).toBe('unhealthy');
});

test('problems come first', () => {
  const all = (['complete', 'running', 'failed'] as const).map((ClientStatus) => ({ ClientStatus }));
  expect(worstFirst(all, 0).map(({ ClientStatus }) => ClientStatus)).toEqual(['failed', 'running', 'complete']);
});
