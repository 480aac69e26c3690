import { afterAll, afterEach, expect, test } from '@jest/globals';
import { shellTask } from '../api/running-job.js';
import type { ConfiguredAgent } from './configured-agents.js';
import { ConfiguredAgents, soon } from './configured-agents.js';

const agents = new ConfiguredAgents();
afterEach(() => agents.stopAll());
afterAll(() => agents.removeFiles());

const readyNode = ({ json }: ConfiguredAgent): Promise<string> =>
  soon(async () => {
    const [node] = await json<{ ID: string; Status: string }[]>('/v1/nodes');
    if (node?.Status !== 'ready') throw new Error('the node is not ready');
    return node.ID;
  });

const submit = ({ json }: ConfiguredAgent, ID: string, rest: object = {}): Promise<unknown> =>
  json('/v1/jobs', { Job: { ID, TaskGroups: [{ Name: 'g', Tasks: [shellTask('main', 'exec sleep 600')] }], ...rest } });

const running = ({ json }: ConfiguredAgent, id: string): Promise<void> =>
  soon(async () => expect(await json(`/v1/job/${id}/allocations`)).toMatchObject([{ ClientStatus: 'running' }]));

const blocked = ({ json }: ConfiguredAgent, id: string, metric: object): Promise<void> =>
  soon(async () => {
    expect(await json(`/v1/job/${id}/evaluations`)).toContainEqual(
      expect.objectContaining({ FailedTGAllocs: { g: expect.objectContaining(metric) } }),
    );
  });

test('default_ineligible keeps work from a new node, but not after it was enabled', async () => {
  const server = await agents.server('');
  const text = `client { servers = ["${server.host}"] default_ineligible = true }`;
  const worker = await agents.worker(text);
  const path = `/v1/node/${await readyNode(server)}`;
  await submit(server, 'web');
  await blocked(server, 'web', { NodesEvaluated: 0 });
  await server.json(`${path}/eligibility`, { Eligibility: 'eligible' });
  await running(server, 'web');
  await worker.agent.stop();
  await agents.worker(`${text} client { node_class = "again" }`, { host: worker.host });
  await soon(async () =>
    expect(await server.json(path)).toMatchObject({ NodeClass: 'again', SchedulingEligibility: 'eligible' }),
  );
});

test('node_max_allocs blocks further allocations until one ends or is evicted', async () => {
  const node = await agents.both('client { node_max_allocs = 1 }');
  expect(await node.json(`/v1/node/${await readyNode(node)}`)).toMatchObject({ NodeMaxAllocs: 1 });
  await submit(node, 'first');
  await running(node, 'first');
  await submit(node, 'second');
  await blocked(node, 'second', { DimensionExhausted: { 'max allocation exceeded': 1 } });
  await submit(node, 'first', { Stop: true });
  await running(node, 'second');
  await submit(node, 'urgent', { Type: 'system', Priority: 90 });
  await running(node, 'urgent');
  expect(await node.json('/v1/job/second/allocations')).toMatchObject([{ DesiredStatus: 'evict' }]);
});
