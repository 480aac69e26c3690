import { expect, test } from '@jest/globals';
import type { AllocationListStub, NodeListStub } from '@steppe/api';
import { allocationItem, nodeItem } from './describe.js';

const NOW = Date.parse('2030-01-01T12:00:00Z');
const restarted = (Until: string) => ({ Problem: { Status: 'restarted', Until } });

test.each([
  [{}, 'running'],
  [restarted('2030-01-01T12:09:00Z'), 'restarted'],
  [restarted('2030-01-01T09:00:00Z'), 'running'],
  [{ ClientStatus: 'pending', Problem: { Status: 'restarting' } }, 'restarting'],
  [{ DeploymentStatus: { Healthy: false } }, 'unhealthy'],
  [{ DesiredStatus: 'stop' }, 'stopping'],
  [{ DesiredStatus: 'stop', ClientStatus: 'failed' }, 'failed'],
])('an allocation with %j is %s', (fields, text) => {
  const allocation = { ID: 'a', ClientStatus: 'running', DesiredStatus: 'run', ...fields };
  expect(allocationItem(allocation as unknown as AllocationListStub, NOW).status?.text).toBe(text);
});

test.each([
  [{ Status: 'ready', Drain: true }, 'draining'],
  [{ Status: 'ready', SchedulingEligibility: 'ineligible' }, 'ineligible'],
  [{ Status: 'down', Drain: true }, 'down'],
])('a node with %j is %s', (fields, text) => {
  expect(nodeItem({ ID: 'a', Drivers: {}, ...fields } as NodeListStub).status?.text).toBe(text);
});
