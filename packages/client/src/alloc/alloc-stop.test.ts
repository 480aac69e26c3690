import { describe, expect, test } from '@jest/globals';
import type { AllocationHook, AllocHookContext } from '../hooks/allocation-hook.js';
import { exampleTask } from '../testing/example-alloc.js';
import { createRunner, hook } from '../testing/example-runner.js';
import { GOOD_END } from '../testing/fake-task-driver.js';
import { TASK_EVENTS } from '../task-events.js';

const CAUSE = TASK_EVENTS.restartSignaled('because');
type Created = ReturnType<typeof createRunner> & { allocation: AllocHookContext };

describe('the shutdown delays of task (2 s) and group (3 s)', () => {
  async function running() {
    const views: AllocHookContext[] = [];
    const spy: AllocationHook = { name: 'spy', attach: (allocation) => void views.push(allocation) };
    const tasks = [exampleTask('main', { shutdownDelayMs: 2_000 }), exampleTask('boss', { leader: true })];
    const created = createRunner({ type: 'batch', tasks, group: { shutdownDelayMs: 3_000 } }, { hooks: [spy] });
    await created.start();
    const signalled = () => created.driver.history.find((what) => what.startsWith('stop main'));
    return { ...created, allocation: views[0] as AllocHookContext, signalled };
  }

  test.each<[string, number, (created: Created) => unknown]>([
    ['a restart of the task', 2_000, ({ runner }) => runner.restart({ task: 'main', allTasks: false })],
    ['a restart by a template', 2_000, ({ allocation }) => allocation.tasks()[0]?.restart(CAUSE)],
    ['a failing check of the task', 2_000, ({ allocation }) => allocation.tasks()[0]?.restartUnhealthy(CAUSE)],
    ['a failure of a hook', 2_000, ({ allocation }) => allocation.tasks()[0]?.fail(CAUSE)],
    ['a failing check of the group', 5_000, ({ allocation }) => allocation.restartUnhealthy(CAUSE)],
    ['a restart of the running tasks', 5_000, ({ runner }) => runner.restart({ task: '', allTasks: false })],
    ['a restart of all tasks', 5_000, ({ runner }) => runner.restart({ task: '', allTasks: true })],
    ['the end of the leader', 5_000, ({ driver }) => driver.end('boss', GOOD_END)],
    ['a stop', 5_000, ({ runner }) => runner.stop()],
    ['a purge', 5_000, ({ runner }) => runner.abandon()],
  ])('hold back the signal of %s for %i ms', async (_, delayMs, act) => {
    const created = await running();
    void act(created);
    await created.clock.advance(delayMs);
    expect(created.signalled()).toBe(`stop main default 5000@${delayMs}`);
  });

  test.each([1_000, 4_000])('end when a second stop skips them after %i ms', async (afterMs) => {
    const { clock, runner, signalled } = await running();
    void runner.stop();
    await clock.advance(afterMs);
    await runner.stop({ noShutdownDelay: true });
    expect(signalled()).toBe(`stop main default 5000@${afterMs}`);
  });

  test('are not cut short by a template that changes meanwhile', async () => {
    const { allocation, clock, runner, signalled } = await running();
    void runner.stop();
    await allocation.tasks()[0]?.restart(CAUSE);
    await clock.advance(5_000);
    expect(signalled()).toBe('stop main default 5000@5000');
  });
});

describe('a poststop task that never ends', () => {
  const create = () => createRunner({ tasks: [exampleTask('main'), exampleTask('clean', hook('poststop'))] });

  test('runs on after a stop, and is killed at once by a later purge', async () => {
    const { clock, driver, events, runner, start } = create();
    await start();
    void runner.stop();
    await clock.advance(3_600_000);
    expect([driver.history.at(-1), runner.isInPoststop]).toEqual(['start clean@0', true]);
    void runner.abandon();
    await clock.advance(0);
    expect([runner.isTerminal, events('clean')?.slice(-3)]).toEqual([true, ['Killing', 'Terminated', 'Killed']]);
  });

  test('has max_kill_timeout after a purge', async () => {
    const { clock, driver, runner, start } = create();
    await start();
    void runner.abandon();
    await clock.advance(60_000);
    expect([driver.history.at(-1), runner.isTerminal]).toEqual(['stop clean default 5000@30000', true]);
  });
});

test('a main task restarts while its sidecar waits for a restart of its own', async () => {
  const tasks = [exampleTask('main'), exampleTask('proxy', hook('prestart', true))];
  const { clock, driver, runner, start } = createRunner({ tasks });
  await start();
  driver.end('proxy', GOOD_END);
  await clock.advance(0);
  await runner.restart({ task: 'main', allTasks: false });
  await clock.advance(0);
  expect(driver.history.slice(2)).toEqual(['stop main default 5000@0', 'start main@0']);
});

test('a poststart task runs to its end after the main task, and only then sidecars are killed', async () => {
  const tasks = [
    exampleTask('main'),
    exampleTask('report', hook('poststart')),
    exampleTask('proxy', hook('prestart', true)),
  ];
  const { clock, driver, runner, start } = createRunner({ type: 'batch', tasks });
  await start();
  driver.end('main', GOOD_END);
  await clock.advance(6_000);
  driver.end('report', GOOD_END);
  await runner.ended;
  expect(driver.history.slice(3)).toEqual(['stop proxy default 5000@6000']);
});

describe('a task that may still run after its stop', () => {
  async function stuck() {
    const created = createRunner();
    await created.start();
    const task = created.driver.tasks.get('main');
    if (task === undefined) throw new Error('not started');
    task.stop = async () => task.end({ ...GOOD_END, exitCode: -1, reason: 'may still be running', mayStillRun: true });
    return created;
  }

  test.each<[string, (created: ReturnType<typeof createRunner>) => unknown]>([
    ['a stop', ({ runner }) => runner.stop()],
    ['a restart', ({ runner }) => runner.restart({ task: 'main', allTasks: false })],
  ])('fails at %s, says so last, and gets no second copy', async (_, act) => {
    const created = await stuck();
    void act(created);
    await created.clock.advance(600_000);
    expect(created.runner.report.taskStates['main']).toMatchObject({ state: 'dead', failed: true });
    expect(created.message()).toContain('may still be running');
    expect(created.driver.history).toEqual(['start main@0']);
  });

  test('counts as running at a shutdown of the machine', async () => {
    const { clock, runner } = await stuck();
    void runner.halt();
    await clock.advance(600_000);
    expect(runner.report.taskStates['main']?.state).toBe('running');
  });
});

test('a stop aborts the signal of the prepare of an allocation hook', async () => {
  let signal: AbortSignal | undefined;
  const attach: AllocationHook['attach'] = () => ({
    prepare: (options) => {
      signal = options?.signal;
      return new Promise((resolve) => signal?.addEventListener('abort', () => resolve()));
    },
  });
  const { clock, runner, start } = createRunner({}, { hooks: [{ name: 'waits', attach }] });
  await start();
  expect(signal?.aborted).toBe(false);
  void runner.stop();
  await clock.advance(0);
  expect([signal?.aborted, runner.isTerminal]).toEqual([true, true]);
});
