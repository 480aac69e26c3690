import { expect, test } from '@jest/globals';
import * as v from 'valibot';
import type { TaskState } from '../allocation/task-state.js';
import { jsonBytes } from '../schema/schema-parts.js';
import { ALLOC_REPORT, type AllocReport } from './node-reports.js';

function reportOf(tasks: readonly string[], text: string): AllocReport {
  const event = { type: 'Driver', timeMs: 1.5, message: text, displayMessage: text, details: { driver_message: text } };
  const events = Array.from({ length: 10 }, () => event);
  const times = { lastRestartMs: 0, startedAtMs: 1, finishedAtMs: 0 };
  const state: TaskState = { state: 'running', failed: false, restarts: 0, ...times, events };
  const taskStates = Object.fromEntries(tasks.map((name) => [name, state]));
  return { id: 'a', clientStatus: 'running', clientDescription: '', taskStates };
}

test('tasks may have any name', () => {
  const report = reportOf(['constructor', 'prototype', '__proto__', 'задача'], 'text');
  expect(JSON.stringify(v.parse(ALLOC_REPORT, report))).toBe(JSON.stringify(report));
});

test.each([1, 5, 50])('long events of %d tasks are cut, and the states stay', (count) => {
  const tasks = Array.from({ length: count }, (_, n) => `task-${n}`);
  const decoded = v.parse(ALLOC_REPORT, reportOf(tasks, 'x'.repeat(100_000)));
  expect(jsonBytes(decoded)).toBeLessThan(512 * 1_024);
  expect(Object.keys(decoded.taskStates)).toEqual(tasks);
});
