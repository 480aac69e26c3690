import { expect, test } from '@jest/globals';
import { statusAt, worstFirst } from './allocation-status.js';

const NOW = '2026-01-01T12:00:00Z';
const problem = (Status: string, more = {}) => ({ Problem: { Status, Task: 'main', Reason: 'Exit Code: 1', ...more } });
const UNHEALTHY = { DeploymentStatus: { Canary: true, Healthy: false } };
const Events = [
  { Type: 'Terminated', DisplayMessage: 'Exit Code: 1' },
  { Type: 'Restarting', StartDelay: 1 },
];

test.each<[string, string, string, object]>([
  ['running', 'running', 'success', {}],
  ['running', 'stopping', 'info', { DesiredStatus: 'stop' }],
  ['running', 'restarting', 'danger', problem('restarting', { Until: '2026-01-01T12:00:01Z' })],
  ['running', 'running', 'success', problem('restarted', { Until: NOW })],
  ['pending', 'waiting', 'warning', problem('waiting')],
  ['complete', 'complete', 'neutral', {}],
  ['complete', 'failed', 'danger', problem('failed')],
  ['complete', 'unhealthy', 'danger', { ...UNHEALTHY, ...problem('unhealthy') }],
  ['complete', 'stopped', 'warning', problem('waiting')],
  ['lost', 'lost', 'danger', problem('failed')],
  // Older servers do not report problems.
  ['complete', 'unhealthy', 'warning', UNHEALTHY],
  ['running', 'unhealthy', 'danger', UNHEALTHY],
  ['pending', 'restarting', 'danger', { TaskStates: { main: { Events } } }],
])('shows a %s allocation as %s, in the tone %s', (ClientStatus, label, tone, more) => {
  const allocation = { ClientStatus, DesiredStatus: 'run', TaskStates: null, ...more };
  expect(statusAt(allocation as never, Date.parse(NOW))).toMatchObject({ label, tone });
});

test('sorts allocations that need attention to the front', () => {
  const all = ['complete', 'running', 'pending', 'failed'].map((ClientStatus) => ({
    ClientStatus,
    DesiredStatus: 'run',
  }));
  expect(worstFirst(all as never, 0)).toEqual(all.toReversed());
});
