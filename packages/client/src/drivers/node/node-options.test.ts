import { expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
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
    healthDescription: expect.stringMatching(/allowed_isolation = \["process", "sandbox"\].*cgroups/),
  });
});
