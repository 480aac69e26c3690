import { afterEach, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { networkInterfaces } from 'node:os';
import { shellTask } from '../api/running-job.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer, embedSingleNode, embedWorker, type ConfiguredAgent } from '../kit/configured-agent.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const readyNode = ({ json }: ConfiguredAgent): Promise<string> =>
  eventually(async () => {
    const [node] = await json<{ ID: string; Status: string }[]>('/v1/nodes');
    if (node?.Status !== 'ready') throw new Error('the node is not ready');
    return node.ID;
  });

const submit = ({ json }: ConfiguredAgent, ID: string, rest: object = {}): Promise<unknown> =>
  json('/v1/jobs', { Job: { ID, TaskGroups: [{ Name: 'g', Tasks: [shellTask('main', 'exec sleep 600')] }], ...rest } });

const running = ({ json }: ConfiguredAgent, id: string): Promise<void> =>
  eventually(async () => expect(await json(`/v1/job/${id}/allocations`)).toMatchObject([{ ClientStatus: 'running' }]));

const blocked = ({ json }: ConfiguredAgent, id: string, metric: object): Promise<void> =>
  eventually(async () => {
    expect(await json(`/v1/job/${id}/evaluations`)).toContainEqual(
      expect.objectContaining({ FailedTGAllocs: { g: expect.objectContaining(metric) } }),
    );
  });

test('default_ineligible keeps work from a new node, but not after it was enabled', async () => {
  const server = await embedServer(cluster, '');
  const text = `client { servers = ["${server.host}"] default_ineligible = true }`;
  const worker = await embedWorker(cluster, text);
  const path = `/v1/node/${await readyNode(server)}`;
  await submit(server, 'web');
  await blocked(server, 'web', { NodesEvaluated: 0 });
  await server.json(`${path}/eligibility`, { Eligibility: 'eligible' });
  await running(server, 'web');
  await worker.agent.stop();
  await embedWorker(cluster, `${text} client { node_class = "again" }`, { host: worker.host });
  await eventually(async () =>
    expect(await server.json(path)).toMatchObject({ NodeClass: 'again', SchedulingEligibility: 'eligible' }),
  );
});

test('node_max_allocs blocks further allocations until one ends or is evicted', async () => {
  const node = await embedSingleNode(cluster, 'client { node_max_allocs = 1 }');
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

async function expectPortAt(node: ConfiguredAgent, HostIP: string): Promise<void> {
  const Networks = [{ DynamicPorts: [{ Label: 'http' }] }];
  await submit(node, 'web', { TaskGroups: [{ Name: 'g', Networks, Tasks: [shellTask('main', 'exec sleep 600')] }] });
  await running(node, 'web');
  expect(await node.json('/v1/allocations?resources=true')).toMatchObject([
    { AllocatedResources: { Shared: { Ports: [{ HostIP }] } } },
  ]);
}

const hasIpv6 = networkInterfaces()['lo']?.some(({ address }) => address === '::1') === true;

const testWithIpv6 = skipUnless(test, hasIpv6, 'needs IPv6');

testWithIpv6.each([
  ['ipv4', '127.0.0.1'],
  ['ipv6', '::1'],
])('with preferred_address_family = %s, ports get the address %s', async (family, HostIP) => {
  const node = await embedSingleNode(cluster, `client { preferred_address_family = "${family}" }`);
  await expectPortAt(node, HostIP);
});

testWithIpv6('ports get the advertised address', async () => {
  const text = 'advertise { http = "[::1]" }';
  await expectPortAt(await embedSingleNode(cluster, text), '::1');
});

test.each([
  [true, 0],
  [false, 1],
])('with gc_volumes_on_node_gc = %s, a collected node leaves %i volumes', async (isOn, count) => {
  const server = await embedServer(cluster, 'server { min_heartbeat_ttl = "1h" heartbeat_grace = "100h" }');
  const worker = await embedWorker(cluster, `client { servers = ["${server.host}"] gc_volumes_on_node_gc = ${isOn} }`);
  const path = `/v1/node/${await readyNode(server)}`;
  await server.json('/v1/volume/host/create', { Volume: { Name: 'v', PluginID: 'mkdir' } });
  await eventually(async () => expect(await server.json('/v1/volumes?type=host')).toMatchObject([{ State: 'ready' }]));
  await worker.agent.stop();
  await server.clock.fireHours(101);
  await eventually(async () => {
    await server.json('/v1/system/gc', {});
    expect((await server.ask(path)).status).toBe(404);
  });
  expect(await server.json('/v1/volumes?type=host')).toHaveLength(count);
});

test('a node does not offer a volume whose directory is missing', async () => {
  const volume = 'host_volume "gone" { path = "/nonexistent/gone" }';
  const agent = await embedSingleNode(cluster, `client { ${volume} }`);
  const path = `/v1/node/${await readyNode(agent)}`;
  await eventually(async () => {
    const node = await agent.json<{ StatusDescription: string; HostVolumes: object | null }>(path);
    expect(node.StatusDescription).toBe('It lacks the directories of host volumes: gone');
    expect(Object.keys(node.HostVolumes ?? {})).toEqual([]);
  });
});

const WITH_META = 'include_alloc_metadata_in_metrics = true';

test.each([
  ['', {}],
  [WITH_META, { team_name: 'job', tier: 'task' }],
  [`${WITH_META} allowed_metadata_keys_in_metrics = ["team-name"]`, { team_name: 'job' }],
])('with telemetry { %s }, the metrics of a task get the labels %j', async (text, labels) => {
  const node = await embedSingleNode(
    cluster,
    `telemetry { publish_allocation_metrics = true disable_hostname = true ${text} }`,
  );
  await submit(node, 'web', {
    Meta: { 'team-name': 'job', tier: 'job', job: 'forged', __name__: 'forged' },
    TaskGroups: [{ Name: 'g', Tasks: [shellTask('main', 'exec sleep 600', { Meta: { tier: 'task' } })] }],
  });
  const own = { alloc_id: expect.any(String), job: 'web', namespace: 'default', task: 'main', task_group: 'g' };
  await eventually(async () => {
    const { Gauges } = await node.json<{ Gauges: { Name: string; Labels: object }[] }>('/v1/metrics');
    const gauge = Gauges.find(({ Name }) => Name === 'nomad.client.allocs.memory.allocated');
    expect(gauge?.Labels).toEqual({ ...own, ...labels });
  });
});
