import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import { EXTENSION_NOTE } from './extension-notes.js';
import { MACHINE_NOTES } from './notes.js';

test.each([
  [[], false],
  [[{ name: 'a', module: 'a.mjs' }], true],
  [[{ name: 'a', module: 'a.mjs', strict: true }], true],
])('a machine with the extensions %j is told of mistakes at run time: %s', (extension, isTold) => {
  const machine = { config: withSettings(defaultAgentConfig(), { extension }), environment: {} };
  expect(MACHINE_NOTES.filter((note) => note.applies(machine)).includes(EXTENSION_NOTE)).toBe(isTold);
});
