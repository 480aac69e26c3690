import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';

interface RootKey {
  readonly KeyID: string;
  readonly State: string;
}

let agent: TestAgent;
beforeAll(async () => {
  agent = await startServerAgent({ settings: { server: { oidcIssuer: 'https://steppe.example/' } } });
});
afterAll(() => agent.stop());

const keys = async (): Promise<readonly RootKey[]> => (await agent.request('/v1/operator/keyring/keys')).json();
const remove = (id: string) => agent.request(`/v1/operator/keyring/key/${id}`, { method: 'DELETE' });

test('an old key can be deleted after a new one has replaced it', async () => {
  const before = await agent.request('/v1/operator/keyring/rotate', { method: 'PUT' });
  const { Key: old } = before.json() as { readonly Key: RootKey };
  expect((await remove(old.KeyID)).text).toBe('active root key cannot be deleted - call rotate first');
  await agent.request('/v1/operator/keyring/rotate', { method: 'PUT' });
  expect(await keys()).toContainEqual({ ...old, State: 'inactive', ModifyIndex: expect.any(Number) });
  expect((await remove(old.KeyID)).json()).toEqual({ Index: expect.any(Number) });
  expect((await keys()).map(({ KeyID }) => KeyID)).not.toContain(old.KeyID);
});

test('an issuer tells clients where its keys are', async () => {
  const reply = await agent.request('/.well-known/openid-configuration');
  expect(reply.json()).toMatchObject({
    issuer: 'https://steppe.example/',
    jwks_uri: 'https://steppe.example/.well-known/jwks.json',
  });
});
