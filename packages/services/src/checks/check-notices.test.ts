import { expect, test } from '@jest/globals';
import type { TaskHookContext } from '@steppe/client';
import type { TaskEvent } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import { exampleAllocation } from '../testing/example-allocation.js';
import { exampleCheck } from '../testing/example-check.js';
import { CheckNotices } from './check-notices.js';
import type { CheckState } from './check-state.js';

function noticed() {
  const clock = new SimClock();
  const events: TaskEvent[] = [];
  const example = exampleAllocation('a', 'job "web" {\ngroup "g" {\ntask "main" { driver = "raw_exec" }\n}\n}', {});
  const tasks = example.tasks().map(
    (task): TaskHookContext => ({
      ...task,
      state: () => ({ ...task.state(), events }),
      note: (event) => void events.push({ ...event, timeMs: 0 }),
    }),
  );
  const check = {
    check: exampleCheck({ Name: 'up', Type: 'http' }),
    task: undefined,
    state: 'critical' as CheckState,
    result: { service: 'web', statusCode: 503, output: 'password=hunter2' },
  };
  const notices = new CheckNotices({ ...example, tasks: () => tasks }, { clock });
  const stay = async (state: CheckState, ms: number): Promise<void> => {
    check.state = state;
    notices.observe(check);
    await clock.advance(ms);
  };
  return { events, stay };
}

test('a check that keeps failing gets one event without its output, and one when it passes', async () => {
  const { events, stay } = noticed();
  for (const state of ['critical', 'critical', 'passing', 'passing'] as const) await stay(state, 20_000);
  expect(events.map(({ displayMessage }) => displayMessage)).toEqual([
    'Check "up" of service "web" is not passing: HTTP 503',
    'Check "up" of service "web" passes again',
  ]);
  expect(JSON.stringify(events)).not.toContain('hunter2');
});

test('a short failure gets no event', async () => {
  const { events, stay } = noticed();
  await stay('critical', 9_000);
  await stay('passing', 60_000);
  expect(events).toEqual([]);
});
