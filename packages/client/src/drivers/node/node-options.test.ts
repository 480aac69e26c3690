import { expect, test } from '@jest/globals';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { TaskCgroups } from '../../cgroups/task-cgroups.js';
import { NodeDriver } from '../node-driver.js';
import { ISOLATION_MODES, nodeDriverOptions } from './node-options.js';

/** Without cgroups, the driver has no sandbox. */
const fingerprint = (config = {}) =>
  new NodeDriver({ clock: new SystemClock(), options: nodeDriverOptions(config) }).fingerprint();

test.each([[[]], [['sandbox', 'proces']], ['sandbox']])('allowed_isolation = %j is refused', (allowed_isolation) => {
  expect(() => nodeDriverOptions({ allowed_isolation })).toThrow('config.allowed_isolation must');
});

test('a node publishes only the modes that work', async () => {
  expect((await fingerprint({ allowed_isolation: ISOLATION_MODES })).attributes['driver.node.isolation']).toBe(
    'process,thread',
  );
});

test('by default, a node that cannot build a sandbox has no driver, and names the line that gives it one', async () => {
  expect(await fingerprint()).toMatchObject({
    detected: false,
    healthDescription: expect.stringMatching(/cgroups.*allowed_isolation = \["process", "sandbox"\]/),
  });
});

test('a running task keeps its isolation when the default changes', () => {
  const cgroups = new TaskCgroups({}, { logger: silentLogger });
  const driver = new NodeDriver({ clock: new SystemClock(), cgroups });
  expect([driver.abilitiesFor({})?.fileSystem, driver.abilitiesFor({}, { pid: 7 })]).toEqual(['own', undefined]);
});
