import { expect, test } from '@jest/globals';
import { TASK_EVENTS } from './task-events.js';

const killed = { exitCode: 137, signal: 9, oomKilled: true, reason: '' };

test('the end of a task says that it ran out of memory, in the words of its driver if there are any', () => {
  expect(TASK_EVENTS.terminated(killed)).toMatchObject({
    displayMessage: 'Exit Code: 137, Signal: 9, Exit Message: "OOM Killed"',
    details: { oom_killed: 'true', exit_message: 'OOM Killed' },
  });
  const { displayMessage } = TASK_EVENTS.terminated({ ...killed, signal: 0, reason: 'out of memory' });
  expect(displayMessage).toBe('Exit Code: 137, Exit Message: "out of memory"');
  expect(TASK_EVENTS.terminated({ ...killed, oomKilled: false }).displayMessage).toBe('Exit Code: 137, Signal: 9');
});
