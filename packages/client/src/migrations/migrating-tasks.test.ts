import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/runtime/simulation';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { stateFileOf } from '../drivers/supervisor/supervised-task.js';
import type { TaskStart } from '../drivers/task-driver.js';
import { MigratingTasks } from './migrating-tasks.js';

const GONE = { pid: 2 ** 22 + 1, start: 'never' };
const tasks = new MigratingTasks({ clock: new SimClock(), program: () => '' });

function taskWith(records: Readonly<Record<string, object>>): TaskStart {
  const files = Object.entries(records).map(([name, value]) => [`a1/web/.steppe/${name}`, JSON.stringify(value)]);
  return { taskFolder: join(writeFiles(createTempDirectory(), Object.fromEntries(files)), 'a1/web') } as TaskStart;
}

test('a task whose own supervisor has ended keeps its exit status, and is lost without one', async () => {
  const handle = { ...GONE, supervisor: GONE };
  expect(await tasks.recover(handle, taskWith({ 'exit.json': { exitCode: 7 } }))?.exit).toMatchObject({ exitCode: 7 });
  expect(tasks.recover(handle, taskWith({}))).toBeUndefined();
});

test('the record in the directory of a task is migrated before the task is looked for', () => {
  const task = taskWith({ 'run.json': { run: 'r1', ...GONE } });
  expect(tasks.find(task)).toBeUndefined();
  expect(stateFileOf(task).read()).toMatchObject({ run: 'r1', isImported: true });
});
