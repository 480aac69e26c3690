import { expect, test } from '@jest/globals';
import { connectionAdvice, type FailedConnection } from './connection-advice.js';
import type { Target } from './target.js';
import { transportProblem } from './transport-problem.js';

const NO_TLS = {
  code: 'EPROTO',
  message: 'error:0A00010B:SSL routines:tls_validate_record_header:wrong version number',
};
const at = (port: number, isSecure = true): Target => ({ options: { port }, isSecure }) as Target;

test.each([4_647, 4_648, 4_649])('at port %i, the advice is the port, and never another scheme', (port) => {
  expect(transportProblem(NO_TLS, at(port))).toBe('the port does not answer HTTPS requests');
  expect(transportProblem(new Error('socket hang up'), at(port, false))).toBe('the port does not answer HTTP requests');
  const untrusted = { code: 'SELF_SIGNED_CERT_IN_CHAIN', message: '' };
  expect(connectionAdvice(untrusted, { target: at(port) } as FailedConnection, 0)).toContain(`${port} is the default`);
});

test('at the HTTP port, the scheme is the likely mistake', () => {
  expect(transportProblem(NO_TLS, at(4_646))).toContain('must begin with http://');
});
