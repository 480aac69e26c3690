import { expect, test } from '@jest/globals';
import { formatJoinToken, parseJoinToken } from './join-token.js';

const parts = { role: 'client', id: 'a'.repeat(12), secret: 'b'.repeat(32), pin: 'c'.repeat(64) } as const;
const text = formatJoinToken(parts);

test('a token is one word, and survives surrounding white space', () => {
  expect(text).toMatch(/^[a-z\d-]{130}$/);
  expect(parseJoinToken(` ${text}\r\n`)).toEqual(parts);
});

test.each([
  ['nothing', '', 'not a join token'],
  ['an ACL token', '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71', 'not a join token'],
  ['a truncated token', text.slice(0, 80), 'has 80 of 130 characters'],
  ['another pin', text.replace('cccc', 'cccd'), 'altered'],
  ['another role', text.replace('client', 'server'), 'altered'],
  ['a suffix', `${text}.`, 'altered'],
  ['a later format', text.replace('steppe1', 'steppe2'), 'newer version'],
])('explains %s without quoting the secret', (_, given, problem) => {
  expect(() => parseJoinToken(given)).toThrow(problem);
  expect(() => parseJoinToken(given)).not.toThrow('bbbb');
});
