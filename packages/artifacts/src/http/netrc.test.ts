import { expect, test } from '@jest/globals';
import { findCredentials } from './netrc.js';

const NETRC = `
machine a.example login ann password one
macdef init
machine b.example login wrong password wrong

machine b.example
  password two
  login bob
default login all password rest
`;

test.each([
  ['a.example', 'ann:one'],
  ['b.example', 'bob:two'],
  ['c.example', 'all:rest'],
])('%s has %s', (host, expected) => expect(findCredentials(NETRC, host, true)).toBe(expected));

test('other hosts have none', () => expect(findCredentials('machine a login b', 'c', true)).toBeUndefined());
