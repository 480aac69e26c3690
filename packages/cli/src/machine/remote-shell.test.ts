import { expect, test } from '@jest/globals';
import { sshArguments } from './remote-shell.js';

test.each([
  ['root@host', '-- root@host'],
  ['me@host:2222', '-- ssh://me@host:2222'],
  ['ssh://me@host:2222', '-- ssh://me@host:2222'],
  ['root@2001:db8::22', '-- root@2001:db8::22'],
  ['root@[2001:db8::22]', '-- root@2001:db8::22'],
  ['[2001:db8::22]:2222', '-p 2222 -- 2001:db8::22'],
  ['ssh://me@[::1]:22', '-p 22 -- me@::1'],
])('the destination %s', (destination, expected) => {
  expect(sshArguments(destination, []).join(' ').split('RemoteCommand=none ')[1]).toBe(expected);
});

test.each(['-oProxyCommand=x', 'root@', 'a b', 'host:0', 'host:65536'])('%s is refused', (destination) => {
  expect(() => sshArguments(destination, [])).toThrow(/not a destination|must be from 1/);
});
