import { expect, test } from '@jest/globals';
import type { SystemTools } from '../../host/system-tools.js';
import { launchOf } from './launch.js';

test.each([
  [{ env: { A: 'a', PASSWORD: 'hunter2\0z' } }, 'environment variable "PASSWORD" contains a null character'],
  [{ command: ['sh', '-c', 'hunter2\0z'] }, 'argument 2 contains a null character'],
  [{ command: ['hunter2\0z'] }, 'the command contains a null character'],
])('names the place of a null character, and quotes no value: %j', (part, message) => {
  const command = { launcher: [], command: ['sh'], env: {}, folder: undefined, ...part };
  expect(() => launchOf(command, { hasEnvTemplates: true } as SystemTools)).toThrow(new Error(message));
});
