import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { ExtendedCluster } from './extended-cluster.js';
import { failDeployment } from './failed-deployment.js';
import { MockWebhook } from './mock-webhook.js';

const webhook = new MockWebhook();
let cluster: ExtendedCluster;
beforeAll(async () => {
  cluster = new ExtendedCluster({ examples: { 'deployment-webhook': `url = "${await webhook.start()}"` } });
  await cluster.start();
});
afterAll(async () => {
  await cluster.stop();
  webhook.stop();
});

test('a failed deployment reaches the webhook', async () => {
  await failDeployment(cluster.urlOf('worker'), 'first');
  await webhook.waitFor('accepted', 'first');
});

test('an event that the webhook has refused is delivered after a restart', async () => {
  webhook.isDown = true;
  await failDeployment(cluster.urlOf('server'), 'second');
  await eventually(async () => {
    expect(cluster.outputOf('server')).toMatch(/event subscriber failed.*deployment-webhook.*the webhook answered 503/);
  });
  await cluster.restart('server');
  webhook.isDown = false;
  await webhook.waitFor('accepted', 'second');
  expect(cluster.outputOf('server')).not.toContain('missed events');
});
