import { expect, test } from '@jest/globals';
import type { Job } from '@steppe/api';
import { PROXY_NOTE, RUN_NOTE } from './driver-notes.js';
import type { Machine } from './note.js';
import { JOB_NOTES, MACHINE_NOTES } from './notes.js';

const PROGRAM = { module: 'local/program/main.mjs' };

test.each([
  [{ Driver: 'node', Config: { module: 'local/main.mjs' } }, true],
  [{ Driver: 'node', Config: PROGRAM }, true],
  [{ Driver: 'node', Config: PROGRAM, Artifacts: [{ RelativeDest: 'local/program' }] }, false],
  [{ Driver: 'node', Config: { module: 'local/main.mjs', run: 'program' } }, false],
  [{ Driver: 'exec', Config: {} }, false],
])('the job of the task %j may need run: %s', (task, isNamed) => {
  const job = { TaskGroups: [{ Tasks: [task] }] } as unknown as Job;
  expect(JOB_NOTES.includes(RUN_NOTE) && RUN_NOTE.applies(job)).toBe(isNamed);
});

test.each([
  [{ all_proxy: 'a' }, true],
  [{ ALL_PROXY: 'a', HTTPS_PROXY: 'b' }, true],
  [{ ALL_PROXY: 'a', HTTPS_PROXY: 'b', http_proxy: 'b' }, false],
  [{}, false],
])('a machine with %j loses a proxy: %s', (environment, isNamed) => {
  expect(MACHINE_NOTES).toContain(PROXY_NOTE);
  expect(PROXY_NOTE.applies({ environment } as Machine)).toBe(isNamed);
});
