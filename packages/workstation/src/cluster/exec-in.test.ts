import { expect, jest, test } from '@jest/globals';
import { text } from 'node:stream/consumers';
import { execIn } from './exec-in.js';

test.each([
  ['disk full', { stderr: { data: btoa('disk full') }, exited: true, result: { exit_code: 1 } }],
  ['the code 2', { exited: true, result: { exit_code: 2 } }],
  ['closed before', { stdout: { data: btoa('half') } }],
])('a command fails with "%s", and closes its connection', async (problem, message) => {
  const socket = { send: async () => undefined, close: jest.fn(), messages: () => [message] };
  const session = { client: { socket: async () => socket }, report: () => undefined } as never;
  await expect(text(execIn(session, { id: 'a', task: 'app', words: [] }))).rejects.toThrow(problem);
  expect(socket.close).toHaveBeenCalled();
});
