import type { AllocationListStub } from '@steppe/api';
import { expect, test } from '@jest/globals';
import { causeOfVersion } from './failure-cause.js';

/** @param events - each is a type, and after a colon a message */
function allocation(JobVersion: number, events: readonly string[], Details?: object): AllocationListStub {
  const Events = events.map((text) => {
    const [Type, DisplayMessage = ''] = text.split(/: (.*)/);
    return { Type, DisplayMessage, Details };
  });
  const TaskStates = { app: { Failed: false, Events } };
  return { JobVersion, ClientStatus: 'complete', TaskStates } as unknown as AllocationListStub;
}

test('a canary that was stopped between two crashes has the cause of the crash', () => {
  const crash = ['Started', 'Terminated: Exit Code: 2', 'Restarting'];
  const canary = allocation(1, [...crash, 'Started', 'Alloc Unhealthy: late', 'Killing', 'Terminated: Exit Code: 130']);
  expect(causeOfVersion([canary], 1)).toMatchObject({ task: 'app', reason: 'Exit Code: 2' });
  expect(causeOfVersion([canary], 2)).toBeUndefined();
});

test('an allocation that was reverted in place has the check of the failed version', () => {
  const updated = allocation(2, ['Check Failing: HTTP 503'], { job_version: '1', check_name: 'alive' });
  expect(causeOfVersion([updated], 1)).toMatchObject({ reason: 'HTTP 503' });
});

test('a missing value is a cause only if the task has not started since', () => {
  const waited = ['Template: Missing: nomad.var.block(db)'];
  expect(causeOfVersion([allocation(1, [...waited, 'Alloc Unhealthy: late'])], 1)?.reason).toMatch(/^Missing/);
  expect(causeOfVersion([allocation(1, [...waited, 'Started', 'Alloc Unhealthy: late'])], 1)?.reason).toBe('late');
});

test('tasks that have finished or were stopped are no cause', () => {
  const finished = allocation(1, ['Started', 'Terminated: Exit Code: 0']);
  const stopped = allocation(1, ['Started', 'Killing', 'Terminated: Exit Code: 130']);
  expect(causeOfVersion([finished, stopped], 1)).toBeUndefined();
});
