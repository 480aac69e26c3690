import { expect, test } from '@jest/globals';
import { exclusiveAddresses } from './tcp-listeners.js';

test.each([
  ['10.0.0.1', [], ['10.0.0.1']],
  ['0.0.0.0', [], ['127.0.0.1']],
  ['::', [], ['127.0.0.1', '::1']],
  ['10.0.0.1', ['10.0.0.2'], ['10.0.0.1']],
  ['::', ['127.0.0.1'], ['::1']],
  ['10.0.0.1', ['10.0.0.1'], []],
  ['0.0.0.0', ['127.0.0.1'], []],
  ['::', ['0.0.0.0'], []],
  ['127.0.0.2', ['::'], []],
])('a task on %s, beside other programs on %j, is reached at %j', (own, others, expected) => {
  const listeners = [own, ...others].map((host, at) => ({ host, port: 80, inode: `${at}` }));
  const onOtherPort = { host: '::', port: 81, inode: '9' };
  expect(exclusiveAddresses([...listeners, onOtherPort], new Set(['0'])).map(({ host }) => host)).toEqual(expected);
});
