import { afterEach, describe, expect, jest, test } from '@jest/globals';
import type { ConsulSettings } from '@steppe/config/internal';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, FakeConsul, MockServer, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exampleSettings } from '../testing/example-settings.js';

import { ConsulClient } from './consul-client.js';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}`, import.meta.url));

afterEach(() => {
  jest.restoreAllMocks();
});

const createClient = (settings: Partial<ConsulSettings>): ConsulClient =>
  new ConsulClient(exampleSettings(settings).settings, { clock: new SystemClock() });

describe('with TLS', () => {
  const own = { certFile: fixture('client.pem'), keyFile: fixture('client-key.pem') };

  const listen = async (): Promise<string> => {
    const [ca, cert, key] = ['ca.pem', 'server-global.pem', 'server-global-key.pem'].map((name) =>
      readFileSync(fixture(name)),
    );
    const consul = new FakeConsul({ ca, cert, key, requestCert: true, rejectUnauthorized: true });
    return consul.listen();
  };

  test.each([
    ['the CA of Consul', { ...own, caFile: fixture('ca.pem') }],
    ['verify_ssl off', { ...own, verifySsl: false }],
  ])('%s lets the node in', async (_, settings) => {
    const client = createClient({ address: await listen(), ssl: true, ...settings });
    expect(await client.read('/v1/agent/services')).toEqual({});
  });

  test("trusts the system's CAs, unless one is configured", async () => {
    jest.replaceProperty(process, 'env', { SSL_CERT_FILE: fixture('ca.pem') });
    const address = await listen();
    const read = (settings: object) => createClient({ address, ssl: true, ...settings }).read('/v1/agent/services');
    expect(await read(own)).toEqual({});
    await expect(read({ ...own, caFile: fixture('stranger.pem') })).rejects.toThrow('certificate');
    // The open connection has a client certificate, and must not be used.
    await expect(read({})).rejects.toThrow('Consul did not respond');
  });

  test.each([
    ['an unknown CA', own],
    ['no certificate', { caFile: fixture('ca.pem') }],
  ])('%s is an error', async (_, settings) => {
    const client = createClient({ address: await listen(), ssl: true, ...settings });
    await expect(client.read('/v1/agent/services')).rejects.toThrow(
      /^Consul did not respond to GET \/v1\/agent\/services: /,
    );
  });
});

test('Consul can listen on a socket', async () => {
  const directory = createTempDirectory();
  const consul = new FakeConsul();
  const client = createClient({
    address: await consul.listen(join(directory, 'consul.sock')),
    token: new Secret('canary'),
  });
  expect(await client.read('/v1/agent/services')).toEqual({});
  expect([...consul.tokens]).toEqual(['canary']);
});

describe('with a broken Consul', () => {
  async function create(respond: (response: ServerResponse) => void) {
    const server = await MockServer.start((_, response) => respond(response));
    const address = `127.0.0.1:${server.port}`;
    const clock = new SimClock();
    return { client: new ConsulClient(exampleSettings({ address }).settings, { clock }), clock };
  }

  test.each([
    ['is not JSON', () => '<html>'],
    ['is larger than 64 MiB', () => Buffer.alloc(65 * 2 ** 20)],
  ])('a response that %s is an error', async (message, body) => {
    const { client } = await create((response) => response.end(body()));
    await expect(client.read('/v1/agent/self')).rejects.toThrow(message);
  });

  test('a stopping agent gives up long before the timeout', async () => {
    const { client, clock } = await create(() => undefined);
    const read = client.read('/v1/agent/self').catch((error: unknown) => error);
    const closed = client.closeAfter(read);
    await clock.advance(250);
    await closed;
    expect(String(await read)).toContain('the agent is stopping');
    expect(clock.pending).toBe(0);
  });
});
