import { expect, test } from '@jest/globals';
import type { AgentConfig, Layer } from '@steppe/config';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import { Secret } from '@steppe/domain';
import { RecordingLogger } from '@steppe/testing';
import { fileURLToPath } from 'node:url';
import { RpcCertificates } from './rpc-certificates.js';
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
  ['a server with the wrong certificate', 'server', tls('client'), 1, /reject tls.cert_file \S+client.pem: .*-server/],
  ['a client with that of a server', 'client', tls('server-global'), 0, /server-global.pem gives this client agent/],
])('%s', async (_, role, settings, keyCount, expected) => {
  const config = withSettings(defaultAgentConfig(), { ...settings, [role]: { enabled: true } });
  const logger = new RecordingLogger();
  const membership = { localKeys: () => Array.from({ length: keyCount }, () => new Secret('key')) };
  await new SecurityWarnings(config, {
    certificates: new RpcCertificates(config),
    membership: role === 'server' ? membership : undefined,
    logger,
  }).start();
  expect([...logger.messages('error'), ...logger.messages('warn')].join('\n')).toMatch(expected);
});

test('a server refuses to reload into a certificate that would lock it out', async () => {
  const [right, wrong] = ['server-global', 'client'].map((name) =>
    withSettings(defaultAgentConfig(), { ...tls(name), server: { enabled: true } }),
  ) as [AgentConfig, AgentConfig];
  await expect(new RpcCertificates(right).check(wrong)).rejects.toThrow(/client.pem: .* not for a server/);
  await expect(new RpcCertificates(wrong).check(wrong)).resolves.toBeUndefined();
  await expect(new RpcCertificates(wrong).check(right)).resolves.toBeUndefined();
});
