import type { AllocationListStub } from '@steppe/api';
import { expect, test } from '@jest/globals';
import { countsOf, countsText, isCurrent } from './group-counts.js';

const allocation = (changes: object = {}) =>
  ({ ClientStatus: 'running', DesiredStatus: 'run', NextAllocation: '', ...changes }) as AllocationListStub;

test('canaries, and allocations that are unhealthy or stop, do not count as running', () => {
  const all = [
    allocation(),
    allocation({ DeploymentStatus: { Canary: true } }),
    allocation({ DeploymentStatus: { Healthy: false } }),
    allocation({ DesiredStatus: 'stop' }),
  ];
  expect(countsText(countsOf(all, 0), 2)).toBe('1 of 2 running, 1 canary, 1 stopping, 1 unhealthy');
});

test('a system job wants as many as it has', () => {
  expect(countsText({ running: 3, failed: 1, stopping: 2 }, undefined)).toBe('3 of 4 running, 1 failed, 2 stopping');
});

test('a failed allocation is current until it is replaced', () => {
  expect(isCurrent(allocation({ ClientStatus: 'failed' }))).toBe(true);
  expect(isCurrent(allocation({ ClientStatus: 'failed', NextAllocation: 'a' }))).toBe(false);
});
