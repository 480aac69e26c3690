// @needs real-time
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { Cluster } from '../kit/cluster.js';

const cluster = new Cluster({ hasAcl: true, defaults: { config: 'profiling { stall_threshold = "200ms" }' } });
const server = cluster.addServer({ name: 'server' });
const worker = cluster.addWorker({ name: 'worker', servers: [server.host] });

beforeAll(async () => {
  await cluster.start();
  // A node can be ready before it has opened the connection that forwarded requests use.
  await eventually(() => server.json('/v1/agent/log-level?node_id=worker'));
});
afterAll(() => cluster.stop());

test.each([
  ['a node', worker, server, 'node_id=worker'],
  ['a server', server, worker, 'server_id=server'],
])('a snapshot of %s arrives through another agent, and does no harm', async (_, agent, entrance, target) => {
  const read = async (name: string) => entrance.request(`/v1/agent/pprof/${name}?debug=1&${target}`);
  const { status, text } = await entrance.request(`/v1/agent/pprof/heapsnapshot?${target}`);
  expect(status).toBe(200);
  const { snapshot, nodes } = JSON.parse(text) as {
    snapshot: { meta: { node_fields: string[] }; node_count: number };
    nodes: number[];
  };
  expect(nodes.length).toBe(snapshot.node_count * snapshot.meta.node_fields.length);
  // A node gets only a reference to the caller's token.
  if (agent === worker) expect(text.includes(server.token)).toBe(false);
  expect(readdirSync(agent.dataDir).filter((name) => name.includes('heap'))).toEqual([]);
  expect((await read('heap')).text).toContain('# heap sampled since');
  await eventually(async () => expect((await read('block')).text).toContain('pauseForHeapSnapshot'));
  expect(await server.json('/v1/nodes')).toMatchObject([{ Status: 'ready' }]);
});

test('the route without ACLs, which enable_debug adds, serves no snapshot', async () => {
  expect((await server.request('/debug/pprof/heapsnapshot')).status).toBe(404);
});
