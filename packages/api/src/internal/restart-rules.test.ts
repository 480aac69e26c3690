import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { UnexpectedResponse } from '../errors.js';
import { awaitHealthy, restartUntilHealthy } from './restart-rules.js';

beforeEach(() => void jest.useFakeTimers({ now: 1_000_000 }));
afterEach(() => void jest.useRealTimers());

const AWAY = new UnexpectedResponse({ status: 404, header: () => null }, 'No path to node');

/** What an allocation reports some seconds after its restart. All times are seconds since that restart. */
type Course = (seconds: number) => {
  readonly startedAt: number;
  readonly passedAt?: number;
  readonly isAway?: boolean;
};

/** @returns the seconds after which the next allocation may restart, or the error */
async function waitFor(course: Course, { isNew = false } = {}): Promise<number | string> {
  const zero = Date.now() / 1_000;
  let isRestarted = isNew;
  const Update = { MinHealthyTime: 2e9, HealthyDeadline: 30e9 };
  const Job = { TaskGroups: [{ Name: 'app', Update, Services: [{ Checks: [{}] }] }] };
  const get = (path: string): Promise<unknown> => {
    const { startedAt, passedAt, isAway }: ReturnType<Course> = isRestarted
      ? course(Date.now() / 1_000 - zero)
      : { startedAt: -60, passedAt: -1 };
    if (isAway === true && path.endsWith('/checks')) return Promise.reject(AWAY);
    const check = {
      Check: 'up',
      Status: passedAt === undefined ? 'failure' : 'success',
      Timestamp: zero + (passedAt ?? 0),
    };
    const main = { State: 'running', StartedAt: new Date((zero + startedAt) * 1_000).toISOString() };
    const allocation = { Job, TaskGroup: 'app', DesiredStatus: 'run', ClientStatus: 'running', TaskStates: { main } };
    return Promise.resolve(path.endsWith('/checks') ? { check } : allocation);
  };
  const recovery = { id: 'a', namespace: 'default', signal: new AbortController().signal };
  const outcome = (
    isNew
      ? awaitHealthy({ get } as never, recovery)
      : restartUntilHealthy({ get } as never, recovery, () => Promise.resolve((isRestarted = true)))
  ).then(() => Date.now() / 1_000 - zero, String);
  await jest.runAllTimersAsync();
  return outcome;
}

test.each<[string, Course, unknown]>([
  ['the new start is reported late', (at) => ({ startedAt: at < 3 ? -60 : 0, passedAt: at }), 5],
  ['the check keeps its earlier success', (at) => ({ startedAt: 0, passedAt: at < 10 ? -1 : 10 }), 12],
  ['the task needs time to listen', (at) => ({ startedAt: 0, ...(at >= 4 && { passedAt: at }) }), 6],
  ['the task starts once more', (at) => ({ startedAt: at < 2 ? 0 : 1, passedAt: at }), 4],
  ['the agent of its node restarts', (at) => ({ startedAt: 0, passedAt: at, isAway: at >= 1 && at < 6 }), 8],
  ['its node stays away', () => ({ startedAt: 0, isAway: true }), expect.stringContaining('its node does not answer')],
  ['the check never passes', () => ({ startedAt: 0 }), expect.stringContaining('its check "up" has not passed')],
])('a restart waits for health if %s', async (_, course, expected) => expect(await waitFor(course)).toEqual(expected));

test('a new allocation is healthy when its check has passed for long enough', async () =>
  expect(await waitFor((at) => ({ startedAt: 0, ...(at >= 4 && { passedAt: at }) }), { isNew: true })).toBe(6));

test('a new allocation whose node is away at first is healthy only after its check has passed', async () =>
  expect(await waitFor((at) => ({ startedAt: 0, passedAt: at, isAway: at < 4 }), { isNew: true })).toBe(6));
