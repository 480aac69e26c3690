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
  const Problem = { Status: 'failed', Task: 'app', Reason: 'Exit Code: 2', LogsHelp: true } as const;
  const canary = { ...allocation(1, []), Problem };
  expect(causeOfVersion([canary], 1)).toMatchObject({ task: 'app', reason: 'Exit Code: 2' });
  expect(causeOfVersion([canary], 2)).toBeUndefined();
});

test('an allocation that was reverted in place has the check of the failed version', () => {
  const updated = allocation(2, ['Check Failing: HTTP 503'], { job_version: '1', check_name: 'alive' });
  expect(causeOfVersion([updated], 1)).toMatchObject({ reason: 'HTTP 503' });
});

test('tasks that have finished or were stopped are no cause', () => {
  const finished = allocation(1, ['Started', 'Terminated: Exit Code: 0']);
  const stopped = allocation(1, ['Started', 'Killing', 'Terminated: Exit Code: 130']);
  expect(causeOfVersion([finished, stopped], 1)).toBeUndefined();
});
