import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startTestAgent, type TestAgent } from '@steppe/server';
import greeting from './greeting-extension.js';

let agent: TestAgent;

beforeAll(async () => {
  const extensions = [{ extension: greeting, config: { greeting: 'hello' } }];
  agent = await startTestAgent({ extensions, settings: { acl: { enabled: true } } });
});

afterAll(() => agent.stop());

test('greets a caller with a token', async () => {
  expect(await agent.request('/v1/acme/hello')).toMatchObject({ status: 200, body: { Greeting: 'hello' } });
});

test('refuses an anonymous caller', async () => {
  expect(await agent.request('/v1/acme/hello', { token: '' })).toMatchObject({ status: 403 });
});
