import { describe, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { exampleAlloc, exampleTask } from '../testing/example-alloc.js';
import { createRunner, hook as lifecycle } from '../testing/example-runner.js';
import { TASK_EVENTS } from '../task-events.js';
import type {
  AllocationHook,
  AttachedHook,
  AllocHookContext,
  TaskStartContext,
  TaskHookContext,
  TaskHook,
} from './allocation-hook.js';
import { hookFailure } from './hook-failure.js';
import { RunTimeLimit } from './run-time-limit.js';

interface Moments {
  readonly allocation?: Pick<AttachedHook, 'prepare' | 'report'>;
  readonly task?: Pick<TaskHook, 'prepare' | 'started'>;
}

/** A hook that writes down its calls. */
class RecordingHook implements AllocationHook {
  readonly name = 'example';
  readonly calls: string[] = [];
  readonly #moments: Moments;
  allocation!: AllocHookContext;
  task!: TaskHookContext;

  constructor(moments: Moments = {}) {
    this.#moments = moments;
  }

  attach(allocation: AllocHookContext): AttachedHook {
    const { calls } = this;
    const { allocation: ofAllocation = {}, task: ofTask = {} } = this.#moments;
    const note = (call: string) => async (): Promise<void> => void calls.push(call);
    this.allocation = allocation;
    return {
      ...ofAllocation,
      prepare: async () => {
        calls.push('prepare allocation');
        await ofAllocation.prepare?.();
      },
      stopping: note('stopping allocation'),
      killing: () => void calls.push('killing'),
      ended: note('ended'),
      forTask: (task) => {
        this.task = task;
        return {
          prepare: async (start) => {
            calls.push('prepare');
            return ofTask.prepare?.(start);
          },
          started: async () => {
            calls.push('started');
            await ofTask.started?.();
          },
          stopping: note('stopping'),
          release: () => void calls.push('release'),
        };
      },
    };
  }
}

describe('the hooks of an allocation', () => {
  test('are called in the order of its life', async () => {
    const hook = new RecordingHook();
    const { runner, start, clock } = createRunner({}, { hooks: [hook] });
    await start();
    expect(hook.calls).toEqual(['prepare allocation', 'prepare', 'started']);
    void runner.stop();
    await clock.advance(10);
    expect(hook.calls.slice(3)).toEqual(['stopping allocation', 'killing', 'stopping', 'release', 'ended']);
    expect(runner.isTerminal).toBe(true);
  });

  test('fail the allocation if they cannot prepare it, and say which one', async () => {
    const hook = new RecordingHook({ allocation: { prepare: () => Promise.reject(new Error('no servers')) } });
    const { events, message, runner, start } = createRunner({}, { hooks: [hook] });
    await start();
    expect(events()?.at(-1)).toBe('Setup Failure');
    expect(message()).toBe('failed to setup alloc: pre-run hook "example" failed: no servers');
    expect(runner.report.clientStatus).toBe('failed');
  });

  test('try again to prepare it while tasks of an earlier agent run', async () => {
    const { clock, driver, runner: earlier, start } = createRunner();
    await start();
    await earlier.detach();
    const prepare = () => (clock.monotonic() < 40_000 ? Promise.reject(new Error('no servers')) : Promise.resolve());
    const hook = new RecordingHook({ allocation: { prepare } });
    const next = createRunner({}, { clock, driver, hooks: [hook], record: { ...earlier.record, acknowledged: '' } });
    await next.start();
    await clock.advance(600_000);
    expect(hook.calls).toEqual(['prepare allocation', 'started', 'prepare allocation', 'prepare allocation']);
    expect(next.runner.report.clientStatus).toBe('running');
  });

  test('add to what the node reports', async () => {
    const hook = new RecordingHook({ allocation: { report: () => ({ clientDescription: 'from the hook' }) } });
    const { runner, start } = createRunner({}, { hooks: [hook] });
    await start();
    expect(runner.report.clientDescription).toBe('from the hook');
  });

  test('remember plain values in the record', async () => {
    const hook = new RecordingHook();
    const { runner, start } = createRunner({}, { hooks: [hook] });
    await start();
    expect(hook.allocation.recall()).toBeUndefined();
    await hook.allocation.remember({ done: ['a'] });
    expect(runner.record.hooks).toEqual({ example: { done: ['a'] } });
    const later = new RecordingHook();
    createRunner({}, { hooks: [later], record: { ...runner.record, acknowledged: '' } });
    expect(later.allocation.recall()).toEqual({ done: ['a'] });
    expect(later.allocation.isRestored).toBe(true);
  });

  test('know the allocation and replace references', async () => {
    const hook = new RecordingHook();
    const { start } = createRunner({}, { hooks: [hook] });
    await start();
    const { allocation, task } = hook;
    expect(allocation.current().group.name).toBe('web');
    expect(allocation.interpolate('${NOMAD_GROUP_NAME} ${meta.none}')).toBe('web ${meta.none}');
    expect(task.interpolate('${NOMAD_TASK_NAME} ${node.unique.id}')).toBe(`main ${allocation.current().node.id}`);
  });
});

describe('the hooks of a task', () => {
  test('add variables, which driver settings can use', async () => {
    const hook = new RecordingHook({ task: { prepare: async () => ({ COLOR: 'blue' }) } });
    const { driver, start } = createRunner(
      { tasks: [exampleTask('main', { env: { COLOR: 'red' }, config: { text: '${COLOR}' } })] },
      { hooks: [hook] },
    );
    await start();
    expect(driver.tasks.get('main')?.start.env).toMatchObject({ COLOR: 'blue' });
    expect(driver.tasks.get('main')?.start.config).toMatchObject({ text: 'blue' });
    expect(hook.task.environment()).toMatchObject({ COLOR: 'blue' });
  });

  test.each([
    ['retry', ['Example Failed', 'Restarting'], 'pending'],
    ['stop', ['Example Failed', 'Not Restarting'], 'dead'],
    ['fail', ['Example Failed'], 'dead'],
  ] as const)('that fail with "%s" have this effect', async (effect, latest, state) => {
    const event = { type: 'Example Failed', message: '', displayMessage: 'no file', details: {} };
    const hook = new RecordingHook({ task: { prepare: () => Promise.reject(hookFailure(event, effect)) } });
    const restartPolicy = { attempts: 1, intervalMs: 60_000, delayMs: 2_000, mode: 'fail', renderTemplates: false };
    const { events, runner, start } = createRunner(
      { tasks: [exampleTask('main', { restartPolicy })] },
      { hooks: [hook] },
    );
    await start();
    expect(events()?.slice(-latest.length)).toEqual(latest);
    expect(runner.report.taskStates['main']?.state).toBe(state);
  });

  test('end the task after any other error, with an event that names the hook', async () => {
    const hook = new RecordingHook({ task: { prepare: () => Promise.reject(new Error('no file')) } });
    const { runner, start } = createRunner({}, { hooks: [hook] });
    await start();
    expect(runner.report.taskStates['main']?.events.map(({ displayMessage }) => displayMessage)).toContain(
      'example: no file',
    );
    expect(runner.report.clientStatus).toBe('failed');
  });

  test('are interrupted when the task is killed while they wait', async () => {
    let aborted = false;
    const prepare = ({ signal }: TaskStartContext): Promise<undefined> =>
      new Promise((_resolve, reject) =>
        signal.addEventListener('abort', () => {
          aborted = true;
          reject(signal.reason);
        }),
      );
    const hook = new RecordingHook({ task: { prepare } });
    const { driver, runner, start, clock } = createRunner({}, { hooks: [hook] });
    await start();
    expect(runner.report.clientStatus).toBe('pending');
    void runner.stop();
    await clock.advance(10);
    expect(aborted).toBe(true);
    expect(runner.report.clientStatus).toBe('complete');
    expect(driver.history).toEqual([]);
  });

  test('can restart an unhealthy task, which its restart policy counts', async () => {
    const hook = new RecordingHook();
    const restartPolicy = { attempts: 1, intervalMs: 60_000, delayMs: 2_000, mode: 'fail', renderTemplates: false };
    const { clock, events, runner, start } = createRunner(
      { tasks: [exampleTask('main', { restartPolicy })] },
      { hooks: [hook] },
    );
    await start();
    hook.allocation.restartUnhealthy(TASK_EVENTS.restartSignaled('not healthy'));
    await clock.advance(2_000);
    expect(events()?.slice(-4)).toEqual(['Restart Signaled', 'Terminated', 'Restarting', 'Started']);
    expect(hook.calls.slice(3)).toEqual([
      'stopping allocation',
      'stopping',
      'prepare allocation',
      'prepare',
      'started',
    ]);
    hook.task.restartUnhealthy(TASK_EVENTS.restartSignaled('not healthy'));
    await clock.advance(2_000);
    expect(events()?.at(-1)).toBe('Not Restarting');
    expect(runner.report.clientStatus).toBe('failed');
  });

  test('can fail a running task without another attempt', async () => {
    const hook = new RecordingHook();
    const { clock, runner, start } = createRunner({}, { hooks: [hook] });
    await start();
    hook.task.fail(TASK_EVENTS.hookFailed('example', 'no more data'));
    await clock.advance(10);
    expect(runner.report.clientStatus).toBe('failed');
  });

  test('report a failure after the start as an event, and the task keeps running', async () => {
    const hook = new RecordingHook({ task: { started: () => Promise.reject(new Error('no registry')) } });
    const { message, runner, start } = createRunner({}, { hooks: [hook] });
    await start();
    expect(message()).toBe('example: no registry');
    expect(runner.report.clientStatus).toBe('running');
  });
});

test('an allocation ends when its time is over, without its poststop tasks', async () => {
  const clock = new SimClock();
  const tasks = [exampleTask('main'), exampleTask('clean', lifecycle('poststop'))];
  const { driver, runner, start } = createRunner(
    { type: 'batch', tasks, group: { maxRunDurationMs: 4_000 } },
    { clock, hooks: [new RunTimeLimit({ clock })] },
  );
  await start();
  await clock.advance(3_999);
  expect(runner.report.clientStatus).toBe('running');
  await clock.advance(1);
  expect(runner.report).toMatchObject({
    clientStatus: 'complete',
    clientDescription: 'allocation exceeded max_run_duration',
  });
  expect(driver.history).toEqual(['start main@0', 'stop main default 5000@4000']);
  expect(runner.report.taskStates['main']?.events.map(({ type }) => type).slice(-3)).toEqual([
    'Killing',
    'Terminated',
    'Killed',
  ]);
});

describe('an update in place', () => {
  /** Has something to do only for tasks with the meta key `watched`. */
  function choosyHook(level: 'allocation' | 'task') {
    const calls: string[] = [];
    const note = (call: string) => async (): Promise<undefined> => void calls.push(call);
    const isWatched = (task: TaskHookContext) => 'watched' in task.task().meta;
    const ofTask = {
      resume: note('resume'),
      started: note('started'),
      updated: note('updated'),
      stopping: note('stopping'),
    };
    const hook: AllocationHook = {
      name: 'choosy',
      attach: (allocation) =>
        level === 'allocation' && !allocation.tasks().some(isWatched)
          ? undefined
          : { prepare: note('prepare allocation'), forTask: (task) => (isWatched(task) ? ofTask : undefined) },
    };
    return { calls, hook };
  }

  test.each(['allocation', 'task'] as const)('reaches a hook that had nothing to do for the %s', async (level) => {
    const { calls, hook } = choosyHook(level);
    const { clock, driver, runner, start } = createRunner({}, { hooks: [hook] });
    await start();
    for (const watched of ['a', 'b']) {
      runner.update(exampleAlloc({ tasks: [exampleTask('main', { meta: { watched } })] }));
      await clock.advance(0);
    }
    expect(driver.history).toEqual(['start main@0']);
    await runner.stop();
    expect(calls).toEqual(['prepare allocation', 'resume', 'started', 'updated', 'stopping']);
  });

  test.each([
    [undefined, 4_000],
    [2_000, 4_000],
    [60_000, 4_000],
  ])('changes max_run_duration from %s to %s, counted from the start', async (before, after) => {
    const clock = new SimClock();
    const options = (maxRunDurationMs?: number) => ({
      type: 'batch',
      group: maxRunDurationMs === undefined ? {} : { maxRunDurationMs },
    });
    const { driver, runner, start } = createRunner(options(before), { clock, hooks: [new RunTimeLimit({ clock })] });
    await start();
    await clock.advance(1_000);
    runner.update(exampleAlloc(options(after)));
    await clock.advance(100_000);
    expect(driver.history).toEqual(['start main@0', 'stop main default 5000@4000']);
  });
});

test('a hook that cannot be attached fails its allocation, not the agent', async () => {
  const attach = () => {
    throw new Error('no settings');
  };
  const { message, runner, start } = createRunner({}, { hooks: [{ name: 'broken', attach }] });
  await start();
  expect([runner.report.clientStatus, message()]).toEqual([
    'failed',
    'failed to setup alloc: pre-run hook "broken" failed: no settings',
  ]);
});
