import { describe, expect, test } from '@jest/globals';
import type { TaskExit } from '../drivers/task-driver.js';
import { exampleTask, type ExampleOptions } from '../testing/example-alloc.js';
import { createRunner, hook } from '../testing/example-runner.js';
import { BAD_END, GOOD_END } from '../testing/fake-task-driver.js';
import type { AllocRecord } from './alloc-record.js';

const NO_RESTARTS = {
  restartPolicy: { attempts: 0, intervalMs: 0, delayMs: 0, mode: 'fail', renderTemplates: false },
};
const TASKS = [
  exampleTask('main'),
  exampleTask('init', hook('prestart')),
  exampleTask('proxy', hook('prestart', true)),
  exampleTask('warm', hook('poststart')),
];
const SIGTERM = { ...GOOD_END, exitCode: 143, signal: 15 };

/** Runs an allocation until only its lasting tasks are left, and stops the agent. */
async function stoppedAgent(options: ExampleOptions) {
  const { clock, driver, runner, start } = createRunner(options);
  await start();
  for (const name of ['init', 'warm']) {
    driver.end(name, GOOD_END);
    await clock.advance(0);
  }
  await runner.detach();
  await clock.advance(1_000);
  driver.history.length = 0;
  const record = JSON.parse(JSON.stringify({ ...runner.record, acknowledged: '' })) as AllocRecord;
  const starts = () => driver.history.filter((what) => what.startsWith('start')).map((what) => what.split(/[ @]/)[1]);
  const next = async (boot: string, stored = record) => {
    const created = createRunner(options, { clock, driver, record: stored, boot });
    created.runner.start();
    await clock.advance(0);
    return created;
  };
  const endAll = (exit: TaskExit) => {
    for (const task of driver.processes.values()) task.end(exit);
  };
  return { clock, driver, endAll, next, record, starts };
}

describe('after a reboot', () => {
  test.each([
    ['vanished', false],
    ['left an exit status', true],
  ])('tasks that have %s run again in lifecycle order, once the servers confirm them', async (_, keepsExits) => {
    const { clock, driver, endAll, next, starts } = await stoppedAgent({ tasks: TASKS, group: NO_RESTARTS });
    driver.keepsExits = keepsExits;
    endAll(SIGTERM);
    const { runner } = await next('second');
    await clock.advance(60_000);
    expect([starts(), runner.report.clientStatus]).toEqual([[], 'pending']);
    runner.confirm();
    await clock.advance(0);
    expect(starts()).toEqual(['init', 'proxy']);
    driver.end('init', GOOD_END);
    await clock.advance(0);
    expect(starts()).toEqual(['init', 'proxy', 'main', 'warm']);
    const texts = runner.report.taskStates['init']?.events.map(({ displayMessage }) => displayMessage);
    expect([texts?.includes('The node has rebooted'), runner.record.boot]).toEqual([true, 'second']);
  });

  test('the record of an earlier release is judged by its times', async () => {
    const { clock, endAll, next, record, starts } = await stoppedAgent({ tasks: TASKS });
    endAll(SIGTERM);
    const { boot: _boot, ...earlier } = record;
    (await next('second', earlier)).runner.confirm();
    await clock.advance(0);
    expect(starts()).toEqual(['init', 'proxy']);
  });

  test.each([
    [GOOD_END, 'complete', []],
    [BAD_END, 'failed', []],
    [SIGTERM, 'running', ['main']],
  ])('a batch task that ended with %j is %s', async (exit, status, started) => {
    const { clock, driver, endAll, next, starts } = await stoppedAgent({ type: 'batch', group: NO_RESTARTS });
    driver.keepsExits = true;
    endAll(exit);
    const { runner } = await next('second');
    runner.confirm();
    await clock.advance(0);
    expect([runner.report.clientStatus, starts()]).toEqual([status, started]);
  });

  test('a batch task that had failed is retried only once the servers confirm it', async () => {
    const { clock, driver, endAll, next, starts } = await stoppedAgent({ type: 'batch' });
    driver.keepsExits = true;
    endAll(BAD_END);
    const { runner } = await next('second');
    await clock.advance(600_000);
    expect(starts()).toEqual([]);
    runner.confirm();
    await clock.advance(0);
    expect(starts()).toEqual(['main']);
  });

  test('a task whose driver is not ready yet is pending, and can be stopped', async () => {
    const { driver, next } = await stoppedAgent({});
    driver.recover = (_, { signal }) =>
      new Promise((resolve) => signal?.addEventListener('abort', () => resolve(undefined)));
    const { runner } = await next('second');
    expect(runner.report.clientStatus).toBe('pending');
    await runner.stop();
    expect(runner.report.clientStatus).toBe('complete');
  });

  test('the services of a group are deregistered while its driver is not ready', async () => {
    const { clock, driver, record } = await stoppedAgent({});
    driver.recover = () => new Promise((resolve) => clock.setTimer(60_000, () => resolve(undefined)));
    const calls: string[] = [];
    const note = (call: string) => async () => void calls.push(`${call}@${clock.monotonic()}`);
    const hooks = [{ name: 'services', attach: () => ({ prepare: note('register'), stopping: note('deregister') }) }];
    await createRunner({}, { clock, driver, hooks, record, boot: 'second' }).start();
    await clock.advance(120_000);
    expect(calls).toEqual(['register@1000', 'deregister@6000', 'register@61000']);
  });

  test('of the container that the agent runs in, tasks outside of it are left alone', async () => {
    const { clock, next, starts } = await stoppedAgent({ tasks: TASKS });
    const { runner } = await next('second');
    runner.confirm();
    await clock.advance(0);
    expect([starts(), runner.report.clientStatus]).toEqual([[], 'running']);
  });
});

test('without a reboot, lost tasks wait for their sidecars, and prestart tasks do not run again', async () => {
  const { clock, driver, endAll, next, starts } = await stoppedAgent({ tasks: TASKS });
  endAll(SIGTERM);
  driver.onStart = () => new Promise((resolve) => clock.setTimer(500, resolve));
  (await next('first')).runner.confirm();
  await clock.advance(499);
  expect(starts()).toEqual(['proxy']);
  await clock.advance(1);
  expect(starts()).toEqual(['proxy', 'main']);
});

describe('a task whose recovery fails', () => {
  async function failRecovery(boot = 'first') {
    const agent = await stoppedAgent({});
    const { clock, driver } = agent;
    const recover = driver.recover.bind(driver);
    driver.recover = () => Promise.reject(new Error('too many open files'));
    const created = await agent.next(boot);
    created.runner.confirm();
    await clock.advance(60_000);
    const repair = async () => {
      driver.recover = recover;
      await clock.advance(60_000);
    };
    return { ...agent, ...created, repair };
  }

  test('gets no second copy, and is managed again when its driver works', async () => {
    const { message, repair, runner, starts } = await failRecovery();
    expect(message()).toBe('Failed to recover the task, which may still be running: too many open files');
    await repair();
    expect([starts(), runner.report.clientStatus, message()]).toEqual([[], 'running', 'Task recovered']);
  });

  test('is not reported as stopped before it is', async () => {
    const { clock, driver, message, repair, runner } = await failRecovery();
    void runner.stop({ noShutdownDelay: true, withoutPoststop: true });
    await clock.advance(600_000);
    expect([runner.report.clientStatus, message()]).toEqual(['running', expect.stringContaining('Cannot stop')]);
    await repair();
    expect([runner.report.clientStatus, driver.processes.size]).toEqual(['complete', 0]);
  });

  test('counts as exited when its driver knows that it is gone', async () => {
    const { endAll, events, repair } = await failRecovery();
    endAll(SIGTERM);
    await repair();
    expect(events()).toContain('Terminated');
  });

  test('keeps its handle for the next agent, and is not looked for after a detach', async () => {
    const { driver, repair, runner } = await failRecovery();
    await runner.detach();
    await repair();
    expect([runner.record.tasks['main']?.handle, driver.history]).toEqual([{ pid: 101 }, []]);
  });

  test('starts again after a reboot, so that its driver can still adopt the earlier run', async () => {
    const { driver, starts } = await failRecovery('second');
    expect([starts(), driver.tasks.get('main')?.start.before]).toEqual([['main'], {}]);
  });
});
