import { expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { NodeDriver } from '../node-driver.js';
import { nodeDriverOptions } from './node-options.js';

/** Without cgroups, the driver has no sandbox. */
const fingerprint = (config = {}) =>
  new NodeDriver({ clock: new SystemClock(), options: nodeDriverOptions(config) }).fingerprint();

test.each([[[]], [['sandbox', 'proces']], ['sandbox']])('allowed_isolation = %j is refused', (allowed_isolation) => {
  expect(() => nodeDriverOptions({ allowed_isolation })).toThrow('config.allowed_isolation must');
});

test('a node publishes only the modes that work', async () => {
  expect((await fingerprint()).attributes['driver.node.isolation']).toBe('process,thread');
});

test('a node that allows only the sandbox, and cannot build one, says why it has no driver', async () => {
  expect(await fingerprint({ allowed_isolation: ['sandbox'] })).toMatchObject({
    detected: false,
    healthDescription: expect.stringMatching(/allowed_isolation.*cgroups/),
  });
});
