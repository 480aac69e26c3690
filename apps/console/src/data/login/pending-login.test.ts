import { expect, test } from '@jest/globals';
import { decodePendingLogin, failureIn, NOT_STARTED_HERE } from './pending-login.js';

const PENDING = { method: 'sso', nonce: 'n', state: 'st_1', region: 'eu', returnTo: '/jobs?region=eu' };
const failureOf = (query: string) => failureIn(new URLSearchParams(query), PENDING);

test.each([null, '', '{', 'null', '{"method":"sso"}', JSON.stringify({ ...PENDING, state: '' })])(
  '%j is no pending login',
  (text) => expect(decodePendingLogin(text)).toBeUndefined(),
);

test.each([
  ['/jobs?region=eu', '/jobs?region=eu'],
  ['//other.example/', '/'],
  ['/\\other.example/', '/'],
  ['https://other.example/', '/'],
])('a login from %s returns to %s', (returnTo, expected) => {
  expect(decodePendingLogin(JSON.stringify({ ...PENDING, returnTo }))).toEqual({ ...PENDING, returnTo: expected });
});

test('only the own state counts, also for errors', () => {
  expect(failureOf('state=st_1&code=c')).toBeUndefined();
  for (const query of ['state=st_2&code=c', 'code=c', 'error=Call+this+number'])
    expect(failureOf(query)).toBe(NOT_STARTED_HERE);
});

test('the error of the provider is shown, up to a limit', () => {
  expect(failureOf('state=st_1&error=access_denied&error_description=No')?.cause).toBe('access_denied: No');
  expect(failureOf('state=st_1')?.cause).toBe('It sent no code');
  expect(failureOf(`state=st_1&error=${'x'.repeat(9_000)}`)?.cause).toHaveLength(603);
});
