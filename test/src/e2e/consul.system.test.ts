// @needs real-time
import { afterAll, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { ConsulServer, eventually, hasConsul, MockServer, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';

const cluster = new Cluster();
const consuls: ConsulServer[] = [];
afterAll(async () => {
  await cluster.stop();
  await Promise.all(consuls.map((consul) => consul.stop()));
});

function newConsul(options?: ConstructorParameters<typeof ConsulServer>[0]): ConsulServer {
  const consul = new ConsulServer(options);
  consuls.push(consul);
  return consul;
}

/** An agent that waited for this timeout would fail its test. */
const block = ({ address }: { readonly address: string }, text = ''): string =>
  `consul { address = "${address}" timeout = "1h" ${text} }`;

/** Starts a server that knows no other. */
const server = (name: string, bootstrapExpect: number, config: string): Promise<BuiltAgent> =>
  cluster.addServer({ name, server: `bootstrap_expect = ${bootstrapExpect} raft_multiplier = 2`, config }).start();

/** Starts a client agent that knows no server. */
const worker = (name: string, config: string): Promise<BuiltAgent> =>
  cluster
    .addWorker({ name, servers: [], config: `plugin "raw_exec" { config { enabled = true } }\n${config}` })
    .start();

const linesOf = ({ program }: BuiltAgent, text: string): readonly string[] =>
  program.output.split('\n').filter((line) => line.includes(text));

async function serviceNames(consul: ConsulServer): Promise<readonly string[]> {
  const services = await consul.request<Record<string, { Service: string }>>('GET', 'agent/services');
  return Object.values(services)
    .map(({ Service }) => Service)
    .toSorted();
}

const isReady = ({ url }: BuiltAgent, Name: string): Promise<void> =>
  eventually(async () => expect(await getJson(`${url}/v1/nodes`)).toMatchObject([{ Name, Status: 'ready' }]));

/** Runs a task with a service and a template on the node. */
async function runTask(node: BuiltAgent, EmbeddedTmpl: string): Promise<void> {
  const task = {
    Name: 'main',
    Driver: 'raw_exec',
    Config: { command: 'sleep', args: ['600'] },
    Services: [{ Name: 'web' }],
    Templates: [{ EmbeddedTmpl, DestPath: 'local/out', ChangeMode: 'noop' }],
  };
  const body = { Job: { ID: 'web', TaskGroups: [{ Name: 'g', Tasks: [task] }] } };
  await eventually(async () =>
    expect((await request(`${node.url}/v1/jobs`, { method: 'PUT', body })).status).toBe(200),
  );
}

async function rendered(node: BuiltAgent): Promise<string> {
  const [alloc] = await getJson<{ ID: string }[]>(`${node.url}/v1/job/web/allocations`);
  return readFileSync(join(cluster.directory, node.name, 'alloc', alloc?.ID ?? '', 'main/local/out'), 'utf8');
}

skipUnless(
  test.concurrent,
  hasConsul && HAS_ETCD,
  'Consul or etcd is not installed',
)('three servers and a client form a region through Consul alone, which starts late and restarts', async () => {
  const [near, far] = [newConsul(), newConsul({ datacenter: 'dc2' })];
  const [one, two, node] = await Promise.all([
    server('one', 3, block(near)),
    server('two', 3, block(near, 'server_failures_before_warning = 1 server_failures_before_critical = 2')),
    worker('node', block(near)),
  ]);
  await one.program.waitFor('failed to register this agent in Consul');
  await Promise.all([near.restart(), far.restart()]);
  await near.joinWan(far);
  const Service = { ID: '_nomad-server-old', Service: 'nomad', Tags: ['serf', 'rpc'], Port: 4648 };
  await far.request('PUT', 'catalog/register', { Node: 'old', Address: ownLoopbackHost(), Service });
  await eventually(async () => expect(await far.request('GET', 'catalog/datacenters')).toHaveLength(2));
  const three = await server('three', 3, block(far));
  await isReady(three, 'node');
  await eventually(() =>
    expect([one, two, three].flatMap((each) => linesOf(each, 'ignoring Nomad servers'))).not.toEqual([]),
  );
  expect(linesOf(one, 'failed to register this agent').filter((line) => line.includes('not respond'))).toHaveLength(1);

  const template = '{{ datacenters true }} {{ (node).Node.Address }}{{ range nodes "@dc2" }} {{ .Node }}{{ end }}';
  await runTask(node, template);
  await eventually(async () => expect(await rendered(node)).toBe(`[dc1 dc2] ${near.host} consul old`));
  const all = [...Array.from({ length: 6 }, () => 'nomad'), 'nomad-client', 'web'];
  await eventually(async () => {
    expect(await serviceNames(near)).toEqual(all);
    const checks = await near.request<Record<string, { Status: string }>>('GET', 'agent/checks');
    expect(Object.values(checks).map(({ Status }) => Status)).toEqual(Array.from({ length: 7 }, () => 'passing'));
  });
  // Consul's TCP checks close their connections without a word.
  expect(linesOf(two, 'rpc peer').filter((line) => !line.includes('took longer'))).toEqual([]);

  await near.restart();
  // The services of tasks follow at their own pace.
  const ofAgents = async () => (await serviceNames(near)).filter((name) => name !== 'web');
  await eventually(async () => expect(await ofAgents()).toEqual(all.slice(0, 7)));
  await Promise.all([node.stop('SIGTERM'), two.stop('SIGTERM')]);
  await eventually(async () => expect(await ofAgents()).toEqual(all.slice(0, 3)));
  await Promise.all([one.stop('SIGKILL'), three.stop('SIGKILL')]);
});

skipUnless(
  test.concurrent,
  hasConsul,
  'Consul is not installed',
)('with ACLs, agents need the documented rules, and say once what a token lacks', async () => {
  const consul = newConsul({ acl: true });
  await consul.restart();
  const common = 'agent_prefix "" { policy = "read" } node_prefix "" { policy = "read" }';
  const ofServer = await consul.token(`${common} service "nomad" { policy = "write" }`);
  const readOnly = await consul.token(`${common} service "nomad" { policy = "read" }`);
  const [alone, node] = await Promise.all([
    server('alone', 1, block(consul, `token = "${ofServer}"`)),
    worker('limited', block(consul, `token = "${readOnly}"`)),
  ]);
  await isReady(alone, 'limited');
  await node.program.waitFor('give consul.token service:write on nomad-client');
  expect(await serviceNames(consul)).toEqual(['nomad', 'nomad', 'nomad']);
  await node.stop('SIGTERM');
  await alone.stop('SIGTERM');
  await eventually(async () => expect(await serviceNames(consul)).toEqual([]));
  expect(linesOf(node, 'give consul.token')).toHaveLength(1);
  for (const token of [ofServer, readOnly]) expect(alone.program.output + node.program.output).not.toContain(token);
});

test.concurrent('an agent survives malformed responses, and starts and stops while Consul is silent', async () => {
  const held: ServerResponse[] = [];
  const bodies = ['<html>', 'null', '[1]', '{"Config":{"Version":7},"a":{"Service":[]}}'];
  let count = 0;
  let isSilent = true;
  const consul = await MockServer.start((_, response) => {
    if (isSilent) held.push(response);
    else response.end(bodies[count++ % bodies.length]);
  });
  try {
    const settings = block({ address: `127.0.0.1:${consul.port}` });
    const node = await worker('patient', settings);
    await eventually(() => expect(held.length).toBeGreaterThanOrEqual(4));
    isSilent = false;
    for (const response of held.splice(0)) response.end(bodies[0]);
    await eventually(() => expect(count).toBeGreaterThanOrEqual(8));
    isSilent = true;
    await eventually(() => expect(held).not.toEqual([]));
    await node.stop('SIGTERM');
    expect(linesOf(node, 'failed to register this agent')).toEqual([expect.stringContaining('is not JSON')]);
    expect(linesOf(node, 'failed to look up servers')).toEqual([expect.stringContaining('is not JSON')]);
    expect(node.program.output).not.toMatch(/\[ERROR\]|did not stop in time/);
  } finally {
    await consul.close();
  }
});

test.concurrent('an agent without Consul neither loads nor mentions it', async () => {
  // Node.js names each module that it loads.
  const environment = { NODE_DEBUG: 'esm' };
  const agent = await cluster
    .addWorker({ name: 'quiet', servers: [], config: 'log_level = "trace"', environment })
    // With that setting, the code cache of the tests crashes Node.js.
    .start({ runner: [process.execPath] });
  const { program } = agent;
  await program.waitFor('node registration failed');
  await agent.stop('SIGTERM');
  expect(program.output).toMatch(/chunk-\w+\.mjs/);
  expect(program.output).not.toMatch(/(advertiser|joiner)-\w+\.mjs| consul: /);
});
