import { expect, test } from '@jest/globals';
import type { HealthRow } from '../diagnosis/facts/region-reader.js';
import { safeReason } from './safe-reason.js';

const TASK = 'Task "app" of group "web": ';
const ROW = { Status: 'failing', AllocID: 'id', ChildID: '', Task: 'app', Group: 'web' };
const reasonOf = (Reason: string, more: object = {}): string => safeReason({ ...ROW, Reason, ...more } as HealthRow);

test.each([
  ['Keeps restarting: Exit Code: 1, Exit Message: "SECRET HTTP 123"', 'Keeps restarting. Exit Code: 1'],
  ['OOM Killed at the memory limit of 64 MiB', 'OOM Killed at the memory limit of 64 MiB'],
  ['failed to download artifact "https://a:SECRET@host/?SECRET": SECRET', 'An artifact cannot be downloaded'],
  ['Template failed: cannot parse "SECRET"', 'A template cannot be rendered'],
  ['Missing: nomad.var.block(SECRET)', 'It waits for a value, a secret or a volume'],
  ['Check "SECRET" of service "SECRET" is not passing: HTTP 500', 'A health check fails. HTTP 500'],
  ['failed to launch command "run --password=SECRET"', 'It has failed, or cannot start'],
])('of the reason %s, only what is known is passed on', (reason, expected) => {
  expect(reasonOf(`${TASK}${reason}`)).toBe(`${TASK}${expected}`);
});

test('what the scheduler says is passed on, but no other text without a task', () => {
  const none = { AllocID: '', Task: '', Group: '' };
  const unplaced = 'Group "web" cannot be placed: memory exhausted';
  expect(reasonOf(unplaced, none)).toBe(unplaced);
  expect(reasonOf('Group "web": SECRET', { Task: '' })).toBe('Group "web": It is failing');
  expect(reasonOf('Last launch was refused: SECRET', none)).toBe('It is failing');
  expect(reasonOf('Version 3 was reverted: SECRET', none)).toBe('Version 3 was reverted');
});
