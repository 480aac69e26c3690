import { describe, expect, test } from '@jest/globals';
import type { AllocationHook, TaskHookContext } from '../hooks/allocation-hook.js';
import { TASK_EVENTS } from '../task-events.js';
import { exampleTask, type ExampleOptions } from '../testing/example-alloc.js';
import { createRunner, hook } from '../testing/example-runner.js';
import { BAD_END, GOOD_END } from '../testing/fake-task-driver.js';
import type { AllocRecord } from './alloc-record.js';

const NO_RESTARTS = {
  restartPolicy: { attempts: 0, intervalMs: 0, delayMs: 15_000, mode: 'fail', renderTemplates: false },
};

/** Runs an allocation whose tasks take a second to stop. */
async function running(options: ExampleOptions, hooks: readonly AllocationHook[] = []) {
  const created = createRunner(options, { hooks });
  const { clock, driver } = created;
  await created.start();
  driver.stopsAfterMs = 1_000;
  driver.history.length = 0;
  /** Replaces the agent. */
  const next = async (boot: string, { runner } = created) => {
    await runner.detach();
    const record = JSON.parse(JSON.stringify({ ...runner.record, acknowledged: '' })) as AllocRecord;
    driver.history.length = 0;
    return createRunner(options, { clock, driver, record, boot });
  };
  const history = (verb: string) => driver.history.filter((what) => what.startsWith(verb));
  return { ...created, history, next };
}

describe('when the machine shuts down', () => {
  test('tasks get their kill signal in lifecycle order, without delays, and none starts', async () => {
    const { clock, driver, runner } = await running({
      group: { shutdownDelayMs: 600_000 },
      tasks: [
        exampleTask('proxy', hook('prestart', true)),
        exampleTask('main', { killSignal: 'SIGUSR1', killTimeoutMs: 500, shutdownDelayMs: 600_000 }),
        exampleTask('leader', { leader: true }),
        exampleTask('last', hook('poststop')),
      ],
    });
    void runner.halt();
    await clock.advance(3_600_000);
    expect(driver.history).toEqual([
      'stop leader default 5000@0',
      'stop main SIGUSR1 500@1000',
      'stop proxy default 5000@1500',
    ]);
    expect(runner.report.clientStatus).toBe('pending');
  });

  test.each([
    ['service', GOOD_END],
    ['batch', GOOD_END],
    ['batch', BAD_END],
  ])('a %s task that then ends with %j starts at once after the boot', async (type, exit) => {
    const { clock, driver, history, next, runner } = await running({ type, group: NO_RESTARTS });
    driver.keepsExits = true;
    const halted = runner.halt();
    await clock.advance(0);
    driver.end('main', exit);
    await halted;
    const after = await next('second');
    await after.start();
    expect(history('start')).toEqual(['start main@0']);
    expect(after.runner.report.taskStates['main']).toMatchObject({ state: 'running', restarts: 0 });
  });

  test('a task that exits before its turn counts as interrupted too', async () => {
    const tasks = [exampleTask('leader', { leader: true }), exampleTask('main')];
    const { clock, driver, runner } = await running({ type: 'batch', tasks, group: NO_RESTARTS });
    void runner.halt();
    driver.end('main', BAD_END);
    await clock.advance(1_000);
    expect(runner.report.taskStates).toMatchObject({ leader: { state: 'pending' }, main: { state: 'pending' } });
  });

  test('hooks can neither hold up nor fail a task', async () => {
    const forTask = (task: TaskHookContext) => ({
      stopping: () => {
        task.fail(TASK_EVENTS.killingBecause('no servers'));
        return new Promise<void>(() => undefined);
      },
    });
    const { clock, driver, runner } = await running({}, [{ name: 'stuck', attach: () => ({ forTask }) }]);
    void runner.halt();
    await clock.advance(1_000);
    expect([driver.processes.size, runner.report.clientStatus]).toEqual([0, 'pending']);
  });

  test('the tasks of a stopped agent are stopped without the servers, and finished work stays finished', async () => {
    const tasks = [exampleTask('main'), exampleTask('done')];
    const { clock, driver, history, next } = await running({ type: 'batch', tasks });
    const stopper = await next('first');
    driver.keepsExits = true;
    driver.end('done', GOOD_END);
    void stopper.runner.halt();
    await clock.advance(1_000);
    expect(history('stop')).toEqual(['stop main default 5000@0']);
    await (await next('second', stopper)).start();
    expect(history('start')).toEqual(['start main@1000']);
  });

  test('an allocation that was stopping skips the rest of its delay, and runs its poststop task after the boot', async () => {
    const tasks = [exampleTask('main', { shutdownDelayMs: 600_000 }), exampleTask('last', hook('poststop'))];
    const { clock, driver, history, next, runner } = await running({ tasks });
    void runner.stop();
    await clock.advance(10);
    void runner.halt();
    await clock.advance(1_000);
    expect(driver.history).toEqual(['stop main default 5000@10']);
    await (await next('second')).start();
    expect(history('start')).toEqual(['start last@1010']);
  });
});
