import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { exampleCheck } from '../testing/example-check.js';
import { runGrpcCheck } from './grpc-check.js';
import { runHttpCheck } from './http-check.js';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url));

const server = createSecureServer(
  { cert: readFileSync(fixture('server-global')), key: readFileSync(fixture('server-global-key')), allowHTTP1: true },
  // The gRPC status `SERVING`.
  (request, response) => void request.resume().once('end', () => response.end(Buffer.of(0, 0, 0, 0, 2, 8, 1))),
);
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterEach(() => void jest.restoreAllMocks());
afterAll(() => void server.close());

const CHECKS = {
  http: [runHttpCheck, { Type: 'http', Protocol: 'https', Path: '/' }],
  grpc: [runGrpcCheck, { Type: 'grpc', GRPCUseTLS: true }],
} as const;

async function runCheck(type: keyof typeof CHECKS, environment: NodeJS.ProcessEnv, more: object = {}): Promise<string> {
  jest.replaceProperty(process, 'env', environment);
  jest.spyOn(process, 'emitWarning').mockReturnValue();
  const [run, settings] = CHECKS[type];
  const target = {
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    signal: new AbortController().signal,
  };
  return (await run(exampleCheck({ ...settings, ...more }), target)).output;
}

const TRUSTING = { SSL_CERT_FILE: fixture('ca') };

test.each(['http', 'grpc'] as const)("%s checks trust the system's CAs", async (type) => {
  expect(await runCheck(type, TRUSTING)).toBe(`nomad: ${type} ok`);
  expect(await runCheck(type, TRUSTING, { TLSServerName: 'server.global.nomad' })).toBe(`nomad: ${type} ok`);
  expect(await runCheck(type, TRUSTING, { TLSServerName: 'other.example' })).toContain('does not match');
  expect(await runCheck(type, {}, { TLSSkipVerify: true })).toBe(`nomad: ${type} ok`);
  expect(await runCheck(type, { SSL_CERT_FILE: fixture('missing') })).toMatch(
    /unable to get local issuer certificate.*; SSL_CERT_FILE: cannot read .*missing\.pem/,
  );
});

test('the certificate need not be for the Host header of a check', async () => {
  expect(await runCheck('http', TRUSTING, { Header: { Host: ['shop.example'] } })).toBe('nomad: http ok');
});
