import { expect, test } from '@jest/globals';
import { HeartbeatCheck, RegistrationCheck } from './client-checks.js';

const WAITING = { failure: undefined };
const FAILING = { failure: 'no leader' };

test.each([
  { what: 'has registered', ok: true },
  { what: 'waits for its first answer', pending: WAITING, ok: false, text: 'no server has answered yet' },
  { what: 'fails to register', pending: FAILING, ok: false, text: 'not registered: no leader' },
  { what: 'was never admitted', pending: { failure: 'no token' }, isRefused: true, ok: false, text: 'no token' },
  { what: 'is no longer admitted', isRefused: true, ok: false, text: 'needs a new introduction' },
  { what: 'starts in development mode', devMode: true, pending: WAITING, ok: true },
  { what: 'fails in development mode', devMode: true, pending: FAILING, ok: false, text: 'no leader' },
])('a node that $what is healthy: $ok', ({ devMode = false, pending, isRefused = false, ok, text }) => {
  const client = { pendingRegistration: () => pending, isRefused: () => isRefused };
  expect(new RegistrationCheck({ devMode }, client).check()).toMatchObject({
    ok,
    ...(text !== undefined && { message: expect.stringContaining(text) }),
  });
});

test.each([
  [undefined, 'ok'],
  ['connection refused', 'the heartbeat is overdue, because no server accepts it: connection refused'],
])('a node whose heartbeat has the problem %s stays healthy', (problem, message) => {
  expect(new HeartbeatCheck({ heartbeatProblem: () => problem }).check()).toEqual({
    ok: true,
    message,
    code: problem && 'HEARTBEAT_OVERDUE',
  });
});
