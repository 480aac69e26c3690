import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { createExtendedCluster } from './extended-cluster.js';
import { failDeployment } from './failed-deployment.js';
import { MockWebhook } from './mock-webhook.js';

const webhook = new MockWebhook();
const cluster = createExtendedCluster({ examples: { 'deployment-webhook': `url = "${await webhook.start()}"` } });
const server = cluster.agent('server');
beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

test('a failed deployment reaches the webhook', async () => {
  await failDeployment(cluster.agent('worker'), 'first');
  await webhook.waitFor('accepted', 'first');
});

test('an event that the webhook has refused is delivered after a restart', async () => {
  webhook.isDown = true;
  await failDeployment(server, 'second');
  await eventually(async () => {
    expect(server.program.output).toMatch(/event subscriber failed.*deployment-webhook.*the webhook answered 503/);
  });
  await server.restart();
  webhook.isDown = false;
  await webhook.waitFor('accepted', 'second');
  expect(server.program.output).not.toContain('missed events');
});
