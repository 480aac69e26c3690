import { expect, test } from '@jest/globals';
import type { AllocationHook, TaskHook, TaskHookContext } from '../hooks/allocation-hook.js';
import { TASK_EVENTS } from '../task-events.js';
import { exampleTask } from '../testing/example-alloc.js';
import { createRunner } from '../testing/example-runner.js';
import { BAD_END } from '../testing/fake-task-driver.js';

const SECRET = 'CANARY"pw123';

/** Only the task `main` has secrets. */
function withSecrets(secretValues: NonNullable<TaskHook['secretValues']> = () => [SECRET]) {
  const tasks = new Map<string, TaskHookContext>();
  const hook: AllocationHook = {
    name: 'example',
    attach: () => ({
      ended: () => Promise.reject(new Error(`cannot return ${SECRET}`)),
      forTask: (task) => {
        tasks.set(task.name, task);
        return task.name === 'main' ? { secretValues } : undefined;
      },
    }),
  };
  const parts = createRunner({ tasks: [exampleTask('main'), exampleTask('other')] }, { hooks: [hook] });
  const eventOf = (type: string) => parts.runner.report.taskStates['main']?.events.find((each) => each.type === type);
  const stored = (): string => JSON.stringify([parts.runner.record, parts.runner.report, parts.logger.lines]);
  return { ...parts, eventOf, stored, tasks };
}

test('redacts the error of a driver', async () => {
  const { driver, eventOf, start, stored } = withSecrets();
  driver.onStart = () => Promise.reject(new Error(`failed to start /no/${SECRET}`));
  await start();
  const text = 'failed to start /no/[redacted]';
  expect(eventOf('Driver Failure')).toMatchObject({ displayMessage: text, details: { driver_error: text } });
  expect(stored()).not.toContain('CANARY');
});

test('redacts notes, exit messages, causes and log lines, also those of other tasks', async () => {
  const { clock, driver, eventOf, runner, start, stored, tasks } = withSecrets();
  driver.notes = [`using ${SECRET}`];
  await start();
  tasks.get('other')?.note(TASK_EVENTS.template(`Missing: kv.block(${SECRET})`));
  driver.end('main', { ...BAD_END, reason: `lost ${SECRET}` });
  await clock.advance(0);
  expect(eventOf('Terminated')?.displayMessage).toBe('Exit Code: 7, Exit Message: "lost [redacted]"');
  expect(stored()).not.toContain('CANARY');
  tasks.get('main')?.fail(TASK_EVENTS.killingBecause(`bad ${JSON.stringify(SECRET)}`));
  await clock.advance(60_000);
  await runner.ended;
  expect(stored()).toContain('cannot return [redacted]');
  expect(stored()).not.toContain('CANARY');
});

test('leaves common values and the texts of the agent intact', async () => {
  const { clock, driver, eventOf, start, tasks } = withSecrets(() => [
    '7',
    'true',
    'app',
    '5432',
    'client',
    'Exit Code',
  ]);
  await start();
  tasks.get('main')?.note(TASK_EVENTS.template('app 7 true 5432 client clients'));
  driver.end('main', BAD_END);
  await clock.advance(0);
  expect(['Started', 'Template', 'Terminated'].map((type) => eventOf(type)?.displayMessage)).toEqual([
    'Task started by client',
    'app 7 true 5432 [redacted] clients',
    'Exit Code: 7',
  ]);
});

test.each<[string, () => Iterable<string>]>([
  ['too many', () => Array.from({ length: 100_001 }, () => 'a')],
  [
    'unknown',
    () => {
      throw new Error('broken');
    },
  ],
])('withholds a text if the secrets are %s', async (_, values) => {
  const { eventOf, start, tasks } = withSecrets(values);
  await start();
  tasks.get('main')?.note(TASK_EVENTS.setupFailure(SECRET));
  expect(eventOf('Setup Failure')).toMatchObject({ displayMessage: '[redacted]', details: { fails_task: 'true' } });
});
