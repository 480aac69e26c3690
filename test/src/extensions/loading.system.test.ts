import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createExtendedCluster } from './extended-cluster.js';

const cluster = createExtendedCluster({ examples: { 'greeting-extension': 'greeting = "Servus"' }, withAcls: true });
beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

test.each(['server', 'worker'] as const)('the %s loads an extension with its settings', async (via) => {
  expect(await cluster.agent(via).json('/v1/acme/hello')).toEqual({ Greeting: 'Servus' });
});

test.each(['server', 'worker'] as const)('the %s lists and logs it, without its settings', async (via) => {
  const { text } = await cluster.agent(via).request('/v1/agent/self');
  expect(JSON.parse(text)).toMatchObject({
    extensions: [{ Name: 'greeting-extension', Module: expect.stringMatching(/greeting-extension\.mjs$/) }],
  });
  expect(cluster.agent(via).program.output).toContain('extension loaded: name=greeting-extension module=');
  expect(text + cluster.agent(via).program.output).not.toContain('Servus');
});
