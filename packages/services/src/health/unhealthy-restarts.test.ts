import { expect, test } from '@jest/globals';
import type { TaskHookContext } from '@steppe/client';
import { SimClock } from '@steppe/testing';
import type { CheckState } from '../checks/check-state.js';
import type { Slowness } from '../checks/patient-probes.js';
import { exampleAllocation } from '../testing/example-allocation.js';
import { exampleCheck } from '../testing/example-check.js';
import { UnhealthyRestarts } from './unhealthy-restarts.js';

const jobFile = (setting: string): string => `job "shop" {
  group "web" {
    meta { steppe_restart_unhealthy = "${setting}" }
    update { healthy_deadline = "1m" }
    task "app" { driver = "raw_exec" }
  }
}`;

/** An instance that has served for ten seconds. */
async function instance(setting = 'true', isGranted = true) {
  const clock = new SimClock();
  const example = exampleAllocation('a', jobFile(setting), {});
  const check = {
    check: exampleCheck({ Type: 'http' }),
    task: undefined,
    state: 'critical' as const,
    health: 'passing' as CheckState,
    slowness: 'none' as Slowness,
    result: { service: 'shop', statusCode: 503 },
  };
  const restarts: number[] = [];
  const causes: string[] = [];
  let stored: unknown;
  const tasks = example.tasks().map(
    (task): TaskHookContext => ({
      ...task,
      state: () => ({ ...task.state(), startedAtMs: restarts.length }),
      restartInTurn: async (cause, isDue) => {
        if (!isDue(isGranted)) return false;
        causes.push(cause.displayMessage);
        restarts.push(Math.round(clock.monotonic() / 10_000) * 10);
        return true;
      },
    }),
  );
  const startAgent = async () => {
    const hook = new UnhealthyRestarts({ clock, checks: { of: () => [check] } }).attach({
      ...example,
      current: () => ({ ...example.current(), allocation: { ...example.current().allocation, desiredStatus: 'run' } }),
      tasks: () => tasks,
      recall: () => stored,
      remember: async (value) => void (stored = value),
    });
    await hook?.prepare?.();
    return hook;
  };
  const stay = (health: CheckState, seconds: number, slowness: Slowness = 'none') => {
    Object.assign(check, { health, slowness });
    return clock.advance(seconds * 1_000);
  };
  const hook = await startAgent();
  await stay('passing', 10);
  return { restarts, causes, stay, hook, startAgent };
}

test('the pauses between restarts double up to half an hour, and each includes the time to start', async () => {
  const { restarts, causes, stay } = await instance();
  await stay('critical', 6_000);
  const minutes = restarts.slice(1).map((seconds, at) => Math.round((seconds - restarts[at]!) / 60));
  expect([restarts[0], minutes]).toEqual([40, [2, 3, 5, 9, 17, 31, 31]]);
  expect(causes[0]).toBe('healthcheck: restarted because its check kept failing: HTTP 503');
});

test('the pauses outlast the agent and a short recovery, and start over after a long one', async () => {
  const { restarts, stay, hook, startAgent } = await instance();
  await stay('critical', 40);
  hook?.release?.();
  await startAgent();
  await stay('passing', 50);
  await stay('critical', 70);
  await stay('passing', 630);
  await stay('critical', 40);
  expect(restarts).toEqual([40, 160, 830]);
});

test('an instance that is slow, or passes now and then, stays, and one that hangs does not', async () => {
  const { restarts, stay } = await instance();
  await stay('warning', 100, 'repeated');
  for (const health of ['critical', 'passing', 'critical', 'passing'] as const) await stay(health, 25);
  await stay('warning', 40, 'hangs');
  expect(restarts).toEqual([240]);
});

test('without a turn from the servers, only an instance that is out of service restarts', async () => {
  const { restarts, stay } = await instance('true', false);
  await stay('warning', 300, 'hangs');
  expect(restarts).toEqual([]);
  await stay('critical', 40);
  expect(restarts).toHaveLength(1);
});

test('a group without the setting is not watched', async () => {
  expect((await instance('false')).hook).toBeUndefined();
});
