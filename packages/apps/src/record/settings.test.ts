import { expect, test } from '@jest/globals';
import { TERMS } from '../terms.js';
import { checkSettings } from './settings.js';

test.each([
  ['stopTimeout', '1ms', '0s'],
  ['stopTimeout', '1h', '-1s'],
  ['stopTimeout', '30s', '30'],
  ['heartbeat', '1s', 'often'],
  ['healthyDeadline', '5001ms', '5s'],
])('%s can be %s, but not %s', (key, valid, invalid) => {
  checkSettings({ [key]: valid }, TERMS.program.setting);
  expect(() => checkSettings({ [key]: invalid }, TERMS.program.setting)).toThrow(`"${key}" under "steppe"`);
});

test('no term for a program names a flag or a command', () => {
  const texts = Object.values(TERMS.program).map((term) => (typeof term === 'string' ? term : term('port')));
  expect(texts.filter((text) => /(?<!\w)-\w|`steppe /.test(text))).toEqual([]);
});
