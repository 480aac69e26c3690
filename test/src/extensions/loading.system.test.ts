import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ExtendedCluster } from './extended-cluster.js';

const cluster = new ExtendedCluster({ examples: { 'greeting-extension': 'greeting = "Servus"' }, withAcls: true });
beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

test.each(['server', 'worker'] as const)('the %s loads an extension with its settings', async (via) => {
  expect(await cluster.json('/v1/acme/hello', { via })).toEqual({ Greeting: 'Servus' });
});

test.each(['server', 'worker'] as const)('the %s lists and logs it, without its settings', async (via) => {
  const { text } = await cluster.request('/v1/agent/self', { via });
  expect(JSON.parse(text)).toMatchObject({
    extensions: [{ Name: 'greeting-extension', Module: expect.stringMatching(/greeting-extension\.mjs$/) }],
  });
  expect(cluster.outputOf(via)).toContain('extension loaded: name=greeting-extension module=');
  expect(text + cluster.outputOf(via)).not.toContain('Servus');
});
