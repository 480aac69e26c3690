import { expect, test } from '@jest/globals';
import type { Allocation, TaskEvent, TaskState } from '@steppe/domain';
import { ALLOCATION_WIRE, RECOVERY_MS } from '@steppe/domain/internal';
import { conditionOf } from './allocation-condition.js';
import { allocationProblem } from './allocation-problem.js';

const NOW_MS = 10_000_000;

const event = (type: string, displayMessage = '', details = {}): TaskEvent => ({
  type,
  timeMs: NOW_MS,
  message: '',
  displayMessage,
  details,
});
const STARTED = event('Started');
const CRASH = [STARTED, event('Terminated', 'Exit Code: 1', { exit_code: '1' }), event('Restarting')];
const FAILING = event('Check Failing', '', { check_name: 'up', check_service: 'web', job_version: '0' });

function problemOf(task: Partial<TaskState>, more: Partial<Allocation> = {}) {
  const main = { state: 'running', failed: false, restarts: 0, startedAtMs: NOW_MS, finishedAtMs: NOW_MS, ...task };
  return allocationProblem({
    ...(ALLOCATION_WIRE.empty as Allocation),
    clientStatus: 'running',
    desiredStatus: 'run',
    modifyTimeMs: NOW_MS,
    taskStates: { main: main as TaskState },
    ...more,
  });
}

test('an allocation that runs has no problem', () => {
  expect(problemOf({ events: [STARTED] })).toBeUndefined();
});

test('one restart wears off soon, a loop later, and the wait for a restart never', () => {
  expect(problemOf({ events: [...CRASH, STARTED], restarts: 1 })).toMatchObject({
    status: 'restarted',
    untilMs: NOW_MS + RECOVERY_MS,
  });
  const loop = { status: 'restarting', task: 'main', reason: 'Keeps restarting: Exit Code: 1', logsHelp: true };
  const looping = { events: [...CRASH, ...CRASH], restarts: 2 };
  expect(problemOf({ ...looping, events: [...looping.events, STARTED] })).toEqual({
    ...loop,
    untilMs: NOW_MS + 5 * 60_000,
  });
  expect(problemOf({ ...looping, state: 'pending' })).toEqual(loop);
});

test('a failing check is normal until the deployment has decided', () => {
  expect(problemOf({ events: [STARTED, FAILING] }, { deploymentId: 'd' })?.status).toBe('starting');
  expect(problemOf({ events: [STARTED, FAILING] })?.status).toBe('unhealthy');
});

test('a stopped allocation keeps the problem that it had at its end', () => {
  const stopped = { clientStatus: 'complete', desiredStatus: 'stop' } as const;
  expect(problemOf({ state: 'dead', events: [...CRASH, event('Killing')] }, stopped)).toEqual({
    status: 'failed',
    task: 'main',
    reason: 'Exit Code: 1',
    logsHelp: true,
  });
  expect(problemOf({ state: 'dead', events: [STARTED, FAILING] }, stopped)?.status).toBe('unhealthy');
});

test('a task waits for a missing value', () => {
  const events = [event('Template', 'Missing: nomad.var.block(a)')];
  expect(problemOf({ state: 'pending', events }, { clientStatus: 'pending' })).toMatchObject({
    status: 'waiting',
    logsHelp: false,
  });
});

test('a running task is down only if its last crashes were close together', () => {
  const stateAfter = (gapMs: number): string => {
    const events = [...CRASH.map((each) => ({ ...each, timeMs: NOW_MS - gapMs })), ...CRASH, STARTED];
    const main = { state: 'running', restarts: 2, startedAtMs: NOW_MS, events } as unknown as TaskState;
    const running = { clientStatus: 'running', desiredStatus: 'run', modifyTimeMs: NOW_MS, taskStates: { main } };
    return conditionOf({ ...(ALLOCATION_WIRE.empty as Allocation), ...running }, NOW_MS, false).state;
  };
  expect([stateAfter(30_000), stateAfter(180_000)]).toEqual(['down', 'shaky']);
});
