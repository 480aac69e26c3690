import { afterEach, describe, expect, test } from '@jest/globals';
import type { VaultSettings } from '@steppe/config/internal';
import { createTempDirectory, eventually, MockServer, SimClock } from '@steppe/testing';
import { copyFileSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exampleSettings } from '../testing/example-settings.js';
import { isOutage } from './vault-api.js';
import { VaultClient } from './vault-client.js';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url));
const pem = (name: string): Buffer => readFileSync(fixture(name));

const directory = createTempDirectory();
const clock = new SimClock();
let seen: IncomingMessage[] = [];
afterEach(() => {
  seen = [];
});

const OK: RequestListener = (_, response) => response.end('{"ok":true}');
const READ = { method: 'GET', path: 'secret/a', token: 'the-task-token' } as const;

/** @param tls - whether it has TLS, and asks for a client certificate */
async function listen(respond: RequestListener, tls?: { readonly requestCert: boolean }): Promise<string> {
  const identity = { ca: pem('ca'), cert: pem('server-global'), key: pem('server-global-key') };
  const server = await MockServer.start((request) => seen.push(request), { tls: tls && { ...identity, ...tls } });
  server.raw.on('request', respond);
  return server.url;
}

const createClient = (address: string, settings: Partial<VaultSettings> = {}): VaultClient =>
  new VaultClient(exampleSettings({ address, ...settings }), { clock });
const awaitFailure = (sent: Promise<unknown>): Promise<unknown> => sent.catch((error: unknown) => error);

test('requests have the namespace, except for the seal status', async () => {
  const client = createClient(`${await listen(OK)}/prefix/`, { namespace: 'team' });
  await client.send({ ...READ, query: { version: '1' } });
  await client.send({ method: 'GET', path: 'sys/seal-status' });
  expect(seen.map(({ url, headers }) => [url, headers['x-vault-token'], headers['x-vault-namespace']])).toEqual([
    ['/prefix/v1/secret/a?version=1', READ.token, 'team'],
    ['/prefix/v1/sys/seal-status', undefined, undefined],
  ]);
});

test('the address may be a socket', async () => {
  const { url } = await MockServer.start(OK, { socketPath: join(directory, 'vault.sock') });
  expect(await createClient(url).send(READ)).toEqual({ ok: true });
});

test.each([
  ['/a//b/', '/v1/a/b/'],
  ['a?list=true#b', '/v1/a%3Flist%3Dtrue%23b'],
  ['%2e%2e/a\\..\\b', '/v1/%252e%252e/a%5C..%5Cb'],
])('the path %j stays below /v1/', async (path, url) => {
  await createClient(await listen(OK)).send({ ...READ, path });
  expect(seen[0]?.url).toBe(url);
});

test.each(['', '../metrics', 'a/./b', 'a\nb', '\ud800', 'a'.repeat(5_000)])('refuses invalid path %#', async (path) => {
  const error = await awaitFailure(createClient(await listen(OK)).send({ ...READ, path }));
  expect([String(error), isOutage(error), seen]).toEqual([expect.stringContaining('invalid Vault path'), false, []]);
});

test("errors have Vault's text without secrets", async () => {
  const errors = [`role web: ${READ.token}\n"pass\\"word" pin 12 of 123 hvs.${'A'.repeat(24)}`];
  const address = await listen((_, response) => response.writeHead(400).end(JSON.stringify({ errors })));
  const body = { role: 'web', password: 'pass"word', pin: '12' };
  const client = createClient(address.replace('//', '//user:password@'));
  const text = 'role web: [redacted] "[redacted]" pin [redacted] of 123 [redacted]';
  expect(await awaitFailure(client.send({ ...READ, method: 'PUT', body, publicKeys: ['role'] }))).toMatchObject({
    status: 400,
    message: `Error making API request.\n\nURL: PUT ${address}/v1/secret/a\nCode: 400. Errors:\n\n* ${text}`,
  });
});

test.each<[string, (response: ServerResponse) => unknown]>([
  ['is not a JSON object', (response) => response.end('{"password": hunter2}')],
  ['is not a JSON object', (response) => response.end()],
  ['it has status 403 and', (response) => response.writeHead(403).end('<p>hunter2</p>')],
  ['the response is larger than 8 MiB', (response) => response.write(Buffer.alloc(9 * 1_024 * 1_024))],
  ['socket hang up', (response) => response.destroy()],
  ['aborted', (response) => response.write('{', () => response.destroy())],
  ['it redirects too often', (response) => response.writeHead(307, { Location: '/again' }).end()],
  ['it redirects to an invalid address', (response) => response.writeHead(307, { Location: 'ftp://x' }).end()],
  ['it took longer than 1m0s', (response) => response.write('{', () => void clock.advance(60_000))],
])('a broken response is an outage: %s', async (text, respond) => {
  const error = await awaitFailure(createClient(await listen((_, response) => void respond(response))).send(READ));
  expect([String(error), isOutage(error)]).toEqual([expect.stringContaining(text), true]);
  expect(String(error)).not.toContain('hunter2');
});

test('slow reads of one task leave room for other tasks and for its renewals', async () => {
  const client = createClient(
    await listen((request, response) => request.url === '/v1/quick' && OK(request, response)),
  );
  const stop = new AbortController();
  const slow = Array.from({ length: 100 }, () =>
    awaitFailure(client.send({ ...READ, signal: AbortSignal.any([stop.signal]) })),
  );
  await eventually(async () => expect(seen).toHaveLength(16));
  await client.send({ ...READ, path: 'quick', token: 'another' });
  await client.send({ ...READ, path: 'quick', lane: 'token' });
  await client.send({ ...READ, path: 'quick', lane: 'lease' });
  expect(seen).toHaveLength(19);
  stop.abort('stopped');
  expect(new Set(await Promise.all(slow))).toEqual(new Set(['stopped']));
});

describe('with TLS', () => {
  const TLS = { requestCert: false };
  const TRUSTING = { caFile: fixture('ca') };
  const redirectTo =
    (address: string): RequestListener =>
    ({ url }, response) =>
      response.writeHead(307, { Location: `${address}${url}` }).end();

  test.each<[Partial<VaultSettings>, string]>([
    [TRUSTING, 'ok'],
    [{ tlsSkipVerify: true }, 'ok'],
    [{ ...TRUSTING, tlsServerName: 'server.global.nomad' }, 'ok'],
    [{ ...TRUSTING, tlsServerName: 'other' }, 'does not match'],
    [{ ...TRUSTING, tlsServerName: '127.0.0.2' }, 'does not match'],
    [{ caFile: join(directory, 'none') }, 'cannot read vault.ca_file'],
    [{}, 'self-signed certificate'],
  ])('the settings %# decide whether Vault is trusted', async (settings, outcome) => {
    const sent = createClient(await listen(OK, TLS), settings).send(READ);
    expect(await sent.then(JSON.stringify, String)).toContain(outcome);
  });

  test('ca_path, cert_file and key_file are read for each request', async () => {
    const [caPath, certFile, keyFile] = [join(directory, 'cas'), join(directory, 'cert'), join(directory, 'key')];
    const install = (name: string): void => {
      copyFileSync(fixture(name), certFile);
      copyFileSync(fixture(`${name}-key`), keyFile);
    };
    mkdirSync(join(caPath, 'more'), { recursive: true });
    symlinkSync('nowhere', join(caPath, 'dangling'));
    install('stranger');
    const client = createClient(await listen(OK, { requestCert: true }), { caPath, certFile, keyFile });
    await expect(client.send(READ)).rejects.toThrow('self-signed certificate');
    copyFileSync(fixture('ca'), join(caPath, 'more/ca'));
    await expect(client.send(READ)).rejects.toThrow('no valid response from Vault');
    install('client');
    expect(await client.send(READ)).toEqual({ ok: true });
  });

  test("follows a standby's redirect, but not to plain HTTP", async () => {
    const toPlain = createClient(await listen(redirectTo(await listen(OK)), TLS), TRUSTING);
    await expect(toPlain.send(READ)).rejects.toThrow('would send secrets without TLS');
    expect(seen).toHaveLength(1);
    const toSecure = createClient(await listen(redirectTo(await listen(OK, TLS)), TLS), TRUSTING);
    expect(await toSecure.send({ ...READ, method: 'PUT', body: { a: 1 } })).toEqual({ ok: true });
    expect(seen.at(-1)).toMatchObject({
      method: 'PUT',
      headers: { 'x-vault-token': READ.token, 'content-length': '7' },
    });
  });
});
