import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Secret } from '@steppe/values';
import { deriveClientKey, parseClientKey } from './handshake/client-key.js';
import type { RpcSecurity } from './handshake/security.js';
import { rpcEndpoint } from './method/rpc-endpoint.js';
import { defineRpcMethod } from './method/rpc-method.js';
import { addressOf, CLIENT, KEY_A, KEY_B, SERVER, TestAgents, until } from './testing/test-agents.js';
import { anyRequest } from './testing/any-request.js';

const Role = defineRpcMethod<null, string>('Test.Role', { callers: ['server', 'client'], schema: anyRequest });
const endpoints = [rpcEndpoint(Role, async (_, { peer }) => peer.role)];

const clusterKeys = (...keys: readonly Secret[]): RpcSecurity => ({ clusterKeys: () => keys });
const clientKeysOf = (...keys: readonly Secret[]): RpcSecurity => ({ clientKeys: () => keys.map(deriveClientKey) });

/** Everything in a client key that could be tried as a cluster key. */
function partsOfClientKey(): readonly Secret[] {
  const key = deriveClientKey(KEY_A);
  const { secret, serverPublicKey } = parseClientKey(key);
  const { x = '' } = serverPublicKey.export({ format: 'jwk' });
  return [key, secret, new Secret(x)];
}

let agents: TestAgents;
beforeEach(() => {
  agents = new TestAgents();
});
afterEach(() => agents.stop());

async function meet(listener: RpcSecurity, security: RpcSecurity, self = CLIENT): Promise<string> {
  const server = await agents.server(endpoints, { security: listener });
  return agents.client({ security, self }).call(addressOf(server), Role, null);
}

test('the derivation is stable, because configurations contain its result', () => {
  expect(deriveClientKey(KEY_A).reveal()).toBe(
    'steppe-client-1.M5jIdYoLamoekP_KiCn1J6z1jgJqgiIwkO1WjI7ZmsLfhrg1-0YP8UO_NucHkKUKDnRjtkkenYAY1uNiJ0nOxA',
  );
});

test('a client key authenticates a client in both directions', async () => {
  const server = await agents.server(endpoints, { security: clusterKeys(KEY_A) });
  const security = clientKeysOf(KEY_A);
  await expect(agents.client({ security }).call(addressOf(server), Role, null)).resolves.toBe('client');
  await agents.link(() => [addressOf(server)], endpoints, { security });
  await until(() => server.reverseSessions.get('node-1') !== undefined);
  await expect(server.reverseSessions.get('node-1')?.call(Role, null)).resolves.toBe('server');
  expect(agents.logger.messages('warn')).toEqual([]);
});

test.each([
  ['servers have the new key first', [KEY_B, KEY_A], [KEY_A]],
  ['clients have the new key first', [KEY_A], [KEY_B, KEY_A]],
  ['servers have removed the old key', [KEY_B], [KEY_A, KEY_B]],
])('one common key is enough during a rotation: %s', async (_, ofServer, ofClient) => {
  await expect(meet(clusterKeys(...ofServer), clientKeysOf(...ofClient))).resolves.toBe('client');
});

test('the client key of a removed cluster key is refused', async () => {
  await expect(meet(clusterKeys(KEY_B), clientKeysOf(KEY_A))).rejects.toThrow('the client key of this agent');
});

test('the holder of a client key cannot dial as a server', async () => {
  await expect(meet(clusterKeys(KEY_A), clientKeysOf(KEY_A), SERVER)).rejects.toThrow('not valid for a server');
  await expect(meet(clusterKeys(KEY_A), clusterKeys(...partsOfClientKey()), SERVER)).rejects.toMatchObject({
    detail: { reason: 'key' },
  });
});

test.each([
  ['clients with a client key', clientKeysOf(KEY_A)],
  ['agents with the cluster key', clusterKeys(KEY_A)],
])('the holder of a client key cannot pose as a server to %s', async (_, victim) => {
  await expect(meet(clusterKeys(...partsOfClientKey()), victim)).rejects.toMatchObject({ detail: { reason: 'key' } });
});

test('a client with the cluster key is served, and the server warns once', async () => {
  const server = await agents.server(endpoints, { security: clusterKeys(KEY_A) });
  for (const self of [SERVER, CLIENT, CLIENT]) {
    await agents.client({ security: clusterKeys(KEY_A), self }).call(addressOf(server), Role, null);
  }
  expect(agents.logger.messages('warn')).toEqual([expect.stringContaining('with client.key')]);
});
