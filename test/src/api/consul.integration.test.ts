import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, FakeConsul } from '@steppe/testing';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask, type RunningAlloc } from './running-job.js';

const consul = new FakeConsul();
let agent: TestAgent;
beforeAll(async () => {
  const address = await consul.listen();
  agent = await startDevAgent({
    modules: [realTasksModule],
    settings: { consul: [{ name: 'default', settings: { address, autoAdvertise: false } }] },
  });
});
afterAll(async () => {
  await agent.stop();
  consul.close();
});

const get = async <T>(path: string): Promise<T> => (await agent.request(path)).json();

test('a node with Consul registers services there, whose checks can restart tasks', async () => {
  const check = { Name: 'up', Type: 'tcp', Interval: 1e9, Timeout: 1e9, CheckRestart: { Limit: 1, Grace: 1e9 } };
  const { ID } = await runJob(agent, 'shop', [shellTask('main', 'exec sleep 600')], {
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: [{ Name: 'shop-web', PortLabel: 'http', Checks: [check] }],
    RestartPolicy: { Attempts: 5, Interval: 60e9, Delay: 1e6, Mode: 'fail' },
  });
  expect([...consul.services.keys()]).toEqual([`_nomad-task-${ID}-group-g-shop-web-http`]);
  expect(await get('/v1/services')).toEqual([]);

  // Checks are critical until something answers.
  await eventually(async () => {
    const { TaskStates } = await get<RunningAlloc>(`/v1/allocation/${ID}`);
    const texts = TaskStates['main']?.Events.map(({ DisplayMessage }) => DisplayMessage);
    expect(texts).toContain('healthcheck: check "up" unhealthy');
  });

  await agent.request('/v1/job/shop', { method: 'DELETE' });
  await eventually(() => expect(consul.services.size).toBe(0));
});

test('services of the provider nomad stay in the own registry', async () => {
  await runJob(agent, 'own', [shellTask('main', 'exec sleep 600')], { Services: [{ Name: 'own', Provider: 'nomad' }] });
  expect(await get('/v1/services')).toMatchObject([{ Services: [{ ServiceName: 'own' }] }]);
  expect(consul.services.size).toBe(0);
});
