import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { runJob, shellTask } from '../api/running-job.js';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { DOCUMENTED_METRICS } from './metrics-page.js';

let agent: TestAgent;
beforeAll(async () => {
  const telemetry = { prometheusMetrics: true, publishAllocationMetrics: true, publishNodeMetrics: true };
  agent = await startDevAgent({ settings: { telemetry }, modules: [realTasksModule] });
  await runJob(agent, 'web', [shellTask('main', 'sleep 1000')]);
});
afterAll(() => agent.stop());

test('every metric of an agent with a job has its documented type and labels', async () => {
  let text = '';
  await eventually(async () => {
    ({ text } = await agent.request('/v1/metrics?format=prometheus'));
    expect(text).toContain('nomad_client_allocs_memory_rss{');
    expect(text).toContain('nomad_nomad_broker_total_ready{');
  });
  const emitted = [...text.matchAll(/^# TYPE (\w+) (\w+)\n(.*)/gm)].map(([, name = '', type, series = '']) => ({
    name,
    type: type === 'summary' ? 'sample' : type,
    labels: [...series.matchAll(/[{,](?!host=|quantile=)(\w+)="/g)].map(([, label]) => label),
  }));
  const documented = emitted.map(({ name }) => {
    const metric = DOCUMENTED_METRICS.get(name);
    return { name, type: metric?.type, labels: metric?.labels.toSorted() };
  });
  expect(documented).toEqual(emitted);
});
