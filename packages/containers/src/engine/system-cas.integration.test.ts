import { expect, jest, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { MockServer } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { engineEndpoint } from './endpoint.js';
import { EngineClient } from './engine-client.js';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url));

test("an engine's certificate may come from the system's CAs, unless one is configured", async () => {
  const [ca, cert, key] = ['ca', 'server-global', 'server-global-key'].map((name) => readFileSync(fixture(name)));
  const server = await MockServer.start((_request, response) => response.end('OK'), {
    tls: { ca, cert, key, requestCert: true },
  });
  const environment = jest.replaceProperty(process, 'env', { SSL_CERT_FILE: fixture('ca') });
  const ping = (caFile: string): Promise<void> => {
    const endpoint = `tcp://127.0.0.1:${server.port}`;
    const tls = { ca: caFile, cert: fixture('client'), key: fixture('client-key') };
    const found = engineEndpoint({ endpoint, tls }, { environment: {}, fallback: '', readFile: readFileSync });
    return new EngineClient(() => found, { clock: new SystemClock() }).ping({ timeoutMs: 60_000 });
  };
  try {
    await ping('');
    await expect(ping(fixture('stranger'))).rejects.toMatchObject({ code: 'ENGINE_UNREACHABLE' });
  } finally {
    environment.restore();
  }
});
