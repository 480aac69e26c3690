import { expect, test } from '@jest/globals';
import type { AttachedHook, AllocHookContext, TaskHookContext } from '@steppe/client';
import type { TaskState } from '@steppe/domain';
import { SimClock } from '@steppe/testing';
import { exampleAllocation } from '../testing/example-allocation.js';
import { AllocHealth } from './alloc-health.js';

const JOB = `job "web" {
  group "front" {
    update { min_healthy_time = "2s" }
    task "main" { driver = "raw_exec" }
  }
}`;
const RUNNING = { state: 'running', failed: false, startedAtMs: 1 } as TaskState;

/** An allocation that can move to another deployment, and remembers what its hook stores. */
function watched(state = RUNNING, file = JOB) {
  const clock = new SimClock();
  const example = exampleAllocation('a', file, {});
  let deploymentId = 'd1';
  let stored: unknown;
  const allocation: AllocHookContext = {
    ...example,
    current: () => {
      const current = example.current();
      return { ...current, allocation: { ...current.allocation, desiredStatus: 'run', deploymentId } };
    },
    tasks: () => example.tasks().map((task): TaskHookContext => ({ ...task, state: () => state })),
    recall: () => stored,
    remember: async (value) => void (stored = value),
  };
  const attach = (): AttachedHook => {
    const hook = new AllocHealth({ clock, checks: { of: () => [] } }).attach(allocation);
    if (hook === undefined) throw new Error('a service is watched');
    return hook;
  };
  return { clock, attach, moveTo: (id: string) => void (deploymentId = id) };
}

test('an allocation proves its health again for each deployment', async () => {
  const { clock, attach, moveTo } = watched();
  const hook = attach();
  await hook.prepare?.();
  await clock.advance(3_000);
  expect(hook.report?.()).toMatchObject({ health: { isHealthy: true, deploymentId: 'd1' } });
  moveTo('d2');
  hook.updated?.();
  expect(hook.report?.()).toEqual({});
  await clock.advance(3_000);
  expect(hook.report?.()).toMatchObject({ health: { isHealthy: true, deploymentId: 'd2' } });
  hook.release?.();
});

test('a restarted agent keeps the result, unless the deployment is another one now', async () => {
  const { clock, attach, moveTo } = watched();
  const first = attach();
  await first.prepare?.();
  await clock.advance(3_000);
  first.release?.();
  expect(attach().report?.()).toMatchObject({ health: { deploymentId: 'd1' } });
  moveTo('d2');
  const next = attach();
  await next.prepare?.();
  expect(next.report?.()).toEqual({});
  await clock.advance(3_000);
  expect(next.report?.()).toMatchObject({ health: { deploymentId: 'd2' } });
  next.release?.();
});

test.each(['d1', ''])('an allocation that ends too early is unhealthy (deployment %p)', async (deploymentId) => {
  const { clock, attach, moveTo } = watched();
  moveTo(deploymentId);
  const hook = attach();
  await hook.prepare?.();
  await clock.advance(1_000);
  await hook.ended?.();
  expect(hook.report?.()).toMatchObject({ health: { isHealthy: false, deploymentId } });
});

test('restarts of the allocation do not postpone its deadline', async () => {
  const { clock, attach } = watched({ ...RUNNING, state: 'pending' });
  const hook = attach();
  for (let restarts = 0; restarts < 3; restarts += 1) {
    await hook.prepare?.();
    await clock.advance(120_000);
  }
  expect(hook.report?.()).toMatchObject({ health: { isHealthy: false } });
});

test.each([
  ['an app has its own deadline', 'steppe_deploy = "true"', undefined],
  ['a plain job has that of migrate', '', false],
])('outside of a deployment, %s', async (_, meta, isHealthy) => {
  const file = JOB.replace('group', `meta { ${meta} }\ngroup`).replace(
    'min_healthy_time = "2s"',
    'healthy_deadline = "8m"',
  );
  const { clock, attach, moveTo } = watched({ ...RUNNING, state: 'pending' }, file);
  moveTo('');
  const hook = attach();
  await hook.prepare?.();
  await clock.advance(6 * 60_000);
  expect(hook.report?.().health?.isHealthy).toBe(isHealthy);
});
