import { expect, test } from '@jest/globals';
import { readCall } from './run-command.js';

test.each([
  ['npm run --if-present a --silent b -- --c', { name: 'a', args: ['b', '--c'], isExec: false }],
  ['npm run exec', { name: 'exec', isExec: false }],
  ['npm exec -- a --b', { name: 'a', args: ['--b'], isExec: true }],
  ['npx --no-install a@4 --b', { name: 'a', args: ['--b'], isExec: true }],
  ['yarn x --b', { name: 'x', args: ['--b'], isExec: false }],
])('%s is read as its package manager reads it', (line, call) => {
  const [manager = '', ...words] = line.split(' ');
  expect(readCall(manager, words)).toMatchObject(call);
});
