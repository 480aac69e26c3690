import { expect, jest, test } from '@jest/globals';
import { TaskLauncher, type TaskLauncherDeps } from './task-launcher.js';

test.each([
  [false, [true]],
  [true, [false, true]],
])('with hooks that prepare (%s), only the last environment must have all its values', async (prepares, finals) => {
  const build = jest.fn<TaskLauncherDeps['build']>(async () => ({ env: {} }) as never);
  const hooks = { prepares, setUp: async () => undefined, references: () => ({}), prepare: async () => ({}) };
  const launcher = new TaskLauncher({ driver: 'mock' }, { driver: undefined, hooks: () => hooks as never, build });
  await launcher.prepare(new AbortController().signal);
  expect(build.mock.calls.map(([, , isFinal]) => isFinal)).toEqual(finals);
});
