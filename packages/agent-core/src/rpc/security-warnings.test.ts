import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings, type Layer } from '@steppe/config';
import { RecordingLogger } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { fileURLToPath } from 'node:url';
import { SecurityWarnings } from './security-warnings.js';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url));
const tls = (name: string): Layer => ({
  tls: { rpc: true, caFile: fixture('ca'), certFile: fixture(name), keyFile: fixture(`${name}-key`) },
});

test.each([
  ['a server with a key', 'server', {}, 1, /^$/],
  ['a server with a key and its certificate', 'server', tls('server-global'), 1, /^$/],
  ['a client with its certificate', 'client', tls('client'), 0, /^$/],
  ['a server without credentials', 'server', {}, 0, /every process on this machine.*set server.encrypt/],
  ['an insecure server', 'server', { insecure: true }, 0, /anyone who can reach the ports of this server/],
  ['a server with only a certificate', 'server', tls('server-global'), 0, /^gossip is not authenticated/],
])('%s', async (_, role, settings, keyCount, expected) => {
  const config = withSettings(defaultAgentConfig(), { ...settings, [role]: { enabled: true } });
  const logger = new RecordingLogger();
  const membership = { localKeys: () => Array.from({ length: keyCount }, () => new Secret('key')) };
  await new SecurityWarnings(config, {
    membership: role === 'server' ? membership : undefined,
    logger,
  }).start();
  expect([...logger.messages('error'), ...logger.messages('warn')].join('\n')).toMatch(expected);
});
