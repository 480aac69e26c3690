import { afterEach, expect, test } from '@jest/globals';
import { eventually, MockServer } from '@steppe/testing';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { shellTask, type RunningAlloc } from '../api/running-job.js';
import { tlsFixture } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer, embedSingleNode, embedWorker, type ConfiguredAgent } from '../kit/configured-agent.js';
import { HOUR_MS, ObservedClock } from '../kit/observed-clock.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

interface NodeShape {
  readonly Attributes: Readonly<Record<string, string>>;
  readonly Drivers: object;
}

const waitForNode = ({ json }: ConfiguredAgent): Promise<NodeShape> =>
  eventually(async () => json<NodeShape>(`/v1/node/${(await json<{ ID: string }[]>('/v1/nodes'))[0]?.ID ?? 'none'}`));

/** Registers a job with one task that is never restarted. @returns its allocation, in the status that is waited for */
async function run({ json }: ConfiguredAgent, ID: string, task: object, status = 'running'): Promise<RunningAlloc> {
  const never = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
  await json('/v1/jobs', { Job: { ID, Type: 'batch', TaskGroups: [{ Name: 'g', ...never, Tasks: [task] }] } });
  return eventually(async () => {
    const [alloc] = await json<RunningAlloc[]>(`/v1/job/${ID}/allocations`);
    if (alloc?.ClientStatus !== status) throw new Error(`${ID}: ${JSON.stringify(alloc?.TaskStates)}`);
    return alloc;
  });
}

const rendering = (EmbeddedTmpl: string, rest: object = {}) =>
  shellTask('main', 'exec sleep 600', {
    Templates: [{ EmbeddedTmpl, DestPath: 'local/out', ChangeMode: 'noop', ...rest }],
  });
const rendered = ({ dataDir }: ConfiguredAgent, { ID }: RunningAlloc): string =>
  readFileSync(join(dataDir, 'alloc', ID, 'main/local/out'), 'utf8');

test('a worker offers the configured class, pool, metadata, resources, volumes and networks', async () => {
  const server = await embedServer(cluster, '');
  await embedWorker(
    cluster,
    `client {
    servers = ["${server.host}"]
    node_class = "big"
    node_pool = "blue"
    meta { rack = "r1" }
    network_speed = 77
    cpu_total_compute = 7000
    memory_total_mb = 7001
    disk_total_mb = 7002
    disk_free_mb = 703
    min_dynamic_port = 21000
    max_dynamic_port = 21007
    nomad_service_discovery = false
    reserved { cpu = 71 memory = 72 disk = 73 reserved_ports = "22,80" }
    host_volume "data" { path = "${cluster.directory}" read_only = true }
    host_network "range" { cidr = "127.0.0.1/32" reserved_ports = "74" }
    host_network "device" { interface = "lo" }
  }`,
  );
  const address = (Alias: string, rest = {}) => ({
    Addresses: expect.arrayContaining([expect.objectContaining({ Alias, Address: '127.0.0.1', ...rest })]),
  });
  const node = await waitForNode(server);
  expect(Object.keys(node.Attributes)).not.toContain('nomad.service_discovery');
  expect(node).toMatchObject({
    NodeClass: 'big',
    NodePool: 'blue',
    Meta: { rack: 'r1' },
    Attributes: { 'unique.storage.bytestotal': `${7_002 * 2 ** 20}` },
    NodeResources: {
      Cpu: { CpuShares: 7_000 },
      Memory: { MemoryMB: 7_001 },
      Disk: { DiskMB: 703 },
      MinDynamicPort: 21_000,
      MaxDynamicPort: 21_007,
      Networks: expect.arrayContaining([expect.objectContaining({ Device: 'lo', MBits: 77 })]),
      NodeNetworks: expect.arrayContaining(
        [address('range', { ReservedPorts: '74' }), address('device')].map((each) => expect.objectContaining(each)),
      ),
    },
    ReservedResources: {
      Cpu: { CpuShares: 71 },
      Memory: { MemoryMB: 72 },
      Disk: { DiskMB: 73 },
      Networks: { ReservedHostPorts: '22,80' },
    },
    HostVolumes: { data: { Path: cluster.directory, ReadOnly: true } },
  });
});

test('reservable_cores and reserved.cores limit the cores of a node', async () => {
  const node = await waitForNode(await embedSingleNode(cluster, 'client { reserved { cores = "0" } }'));
  expect(node).toMatchObject({ ReservedResources: { Cpu: { ReservedCpuCores: [0] } } });
  const { Attributes } = await waitForNode(await embedSingleNode(cluster, 'client { reservable_cores = "999" }'));
  expect(Number(Attributes['cpu.usablecompute'])).toBeLessThan(4_000);
});

test.each([
  ['allowlist', 'denylist'],
  ['whitelist', 'blacklist'],
])('the %s and the %s select drivers and fingerprinters', async (allow, deny) => {
  const options = `"driver.${allow}" = "raw_exec,node" "driver.${deny}" = "node"
    "fingerprint.${allow}" = "arch,cpu,memory,storage,kernel" "fingerprint.${deny}" = "kernel"`;
  const server = await embedServer(cluster, `client { enabled = true options { ${options} } }`);
  const { Attributes, Drivers } = await waitForNode(server);
  expect(Object.keys(Drivers)).toEqual(['raw_exec']);
  expect(['cpu.arch', 'kernel.name', 'os.name'].filter((name) => name in Attributes)).toEqual(['cpu.arch']);
});

test("fingerprint.denylist takes Nomad's names", async () => {
  const options = '"driver.allowlist" = "raw_exec" "fingerprint.denylist" = "host,signal,cgroup,host_volume_plugins"';
  const { Attributes } = await waitForNode(
    await embedServer(cluster, `client { enabled = true options { ${options} } }`),
  );
  const watched = /^(kernel\.|os\.|plugins\.host_volume\.|unique\.hostname|cpu\.arch)/;
  expect(Object.keys(Attributes).filter((name) => watched.test(name))).toEqual(['cpu.arch']);
});

test('state_dir, alloc_dir and host_volumes_dir get the files of the node', async () => {
  const at = (...names: readonly string[]): string => join(cluster.directory, ...names);
  const node = await embedSingleNode(
    cluster,
    `client { state_dir = "${at('s')}" alloc_dir = "${at('a')}" host_volumes_dir = "${at('v')}" }`,
  );
  const { ID } = await run(node, 'web', shellTask('main', 'true'), 'complete');
  const { Volume } = await node.json<{ Volume: { ID: string } }>('/v1/volume/host/create', {
    Volume: { Name: 'v', PluginID: 'mkdir' },
  });
  await eventually(() =>
    expect([at('s', 'secret-id'), at('a', ID, 'main'), at('v', Volume.ID)].map(existsSync)).toEqual([true, true, true]),
  );
});

test.each([
  'gc_disk_usage_threshold = 0.000001 gc_inode_usage_threshold = 101',
  'gc_disk_usage_threshold = 101 gc_inode_usage_threshold = 0.000001',
])('with %s, an ended allocation is removed at the next gc_interval', async (limits) => {
  const node = await embedSingleNode(cluster, `client { gc_interval = "7h" ${limits} }`);
  const directory = join(node.dataDir, 'alloc', (await run(node, 'web', shellTask('main', 'true'), 'complete')).ID);
  expect(existsSync(directory)).toBe(true);
  await eventually(async () => {
    await node.clock.fireHours(7);
    expect(existsSync(directory)).toBe(false);
  });
});

test('above gc_max_allocs, the oldest ended allocation is removed', async () => {
  const node = await embedSingleNode(cluster, 'client { gc_max_allocs = 1 gc_interval = "7h" }');
  const { ID } = await run(node, 'first', shellTask('main', 'true'), 'complete');
  await run(node, 'second', shellTask('main', 'true'), 'complete');
  await eventually(() => expect(existsSync(join(node.dataDir, 'alloc', ID))).toBe(false));
});

test('max_kill_timeout caps the kill timeout of a task', async () => {
  const node = await embedSingleNode(cluster, 'client { max_kill_timeout = "7h" }');
  const task = shellTask('main', 'trap "" INT; touch local/ready; exec sleep 600', { KillTimeout: 70 * HOUR_MS * 1e6 });
  const { ID } = await run(node, 'web', task);
  await eventually(() => readFileSync(join(node.dataDir, 'alloc', ID, 'main/local/ready')));
  await node.json(`/v1/allocation/${ID}/stop`, {});
  // Not the time limit of `stop`, which is a little longer. It applies because the test rebinds the driver.
  await node.clock.fire(6.9 * HOUR_MS, 7 * HOUR_MS);
  await eventually(async () =>
    expect(await node.json(`/v1/allocation/${ID}`)).toMatchObject({ ClientStatus: 'complete' }),
  );
});

test('disable_remote_exec refuses commands and actions beside tasks', async () => {
  const node = await embedSingleNode(cluster, 'client { disable_remote_exec = true }');
  const { ID } = await run(
    node,
    'web',
    shellTask('main', 'exec sleep 600', { Actions: [{ Name: 'a', Command: 'true' }] }),
  );
  for (const path of [`client/allocation/${ID}/exec?command=["true"]`, `job/web/action?allocID=${ID}&action=a`]) {
    expect(await node.ask(`/v1/${path}&task=main`)).toEqual({
      status: 403,
      text: expect.stringContaining('disable_remote_exec'),
    });
  }
});

test('user.blacklist and env.blacklist work like their newer names', async () => {
  const options =
    '"user.blacklist" = "nobody" "user.checked_drivers" = "raw_exec" "env.allowlist" = "A,B" "env.blacklist" = "A"';
  const node = await embedSingleNode(cluster, `client { options { ${options} } }`, {
    machine: { environment: { A: 'a', B: 'b' } },
  });
  const { TaskStates } = await run(node, 'denied', shellTask('main', 'true', { User: 'nobody' }), 'failed');
  expect(JSON.stringify(TaskStates)).toContain('is disallowed');
  await run(node, 'hidden', shellTask('main', '[ "$A$B" = b ]'), 'complete');
});

test('alloc_dir.mounts = "false" keeps secrets on disk', async () => {
  const node = await embedSingleNode(cluster, '');
  await run(node, 'web', shellTask('main', 'true'), 'complete');
  expect(node.log.join()).toMatch(/secrets of tasks are stored on disk.*alloc_dir\.mounts/);
});

test('drain_on_shutdown drains with its deadline and its choice about system jobs', async () => {
  const server = await embedServer(cluster, '');
  const drain = 'drain_on_shutdown { deadline = "7h" ignore_system_jobs = true }';
  const worker = await embedWorker(
    cluster,
    `leave_on_terminate = true client { servers = ["${server.host}"] ${drain} }`,
  );
  const { ID } = await run(server, 'web', shellTask('main', 'until [ -e local/end ]; do sleep 0.1; done'));
  const drained = worker.agent.drain();
  await eventually(async () => {
    expect(await waitForNode(server)).toMatchObject({
      DrainStrategy: { Deadline: 7 * HOUR_MS * 1e6, IgnoreSystemJobs: true },
    });
  });
  writeFileSync(join(worker.dataDir, 'alloc', ID, 'main/local/end'), '');
  await drained;
});

test.each(['function_denylist', 'function_blacklist'])('%s refuses a function of templates', async (key) => {
  const node = await embedSingleNode(cluster, `client { template { ${key} = ["toUpper"] } }`);
  const { TaskStates } = await run(node, 'web', rendering('{{ "a" | toUpper }}'), 'failed');
  expect(JSON.stringify(TaskStates)).toMatch(/toUpper.*disabled/);
});

test('disable_file_sandbox lets templates read files of the node', async () => {
  const path = join(cluster.directory, 'outside');
  writeFileSync(path, 'of the node');
  const node = await embedSingleNode(cluster, 'client { template { disable_file_sandbox = true } }');
  expect(rendered(node, await run(node, 'web', rendering(`{{ file "${path}" }}`)))).toBe('of the node');
});

const hours = (min: number, max: number) => ({ Wait: { Min: min * HOUR_MS * 1e6, Max: max * HOUR_MS * 1e6 } });

test.each([
  ['wait { min = "7h" max = "70h" }', {}],
  ['wait { min = "70h" max = "7h" }', {}],
  ['wait_bounds { min = "7h" }', hours(1, 2)],
  ['wait_bounds { max = "7h" }', hours(70, 80)],
])('with %s, a template with %j waits 7 hours after a change', async (text, rest) => {
  const node = await embedSingleNode(cluster, `client { template { ${text} } }`);
  const write = (k: string) => node.json('/v1/var/nomad/jobs', { Items: { k } });
  await eventually(() => write('old'));
  const alloc = await run(node, 'web', rendering('{{ with nomadVar "nomad/jobs" }}{{ .k }}{{ end }}', rest));
  await write('new');
  await node.clock.fireHours(7);
  await eventually(() => expect(rendered(node, alloc)).toBe('new'));
});

test('a template whose query fails retries as nomad_retry says', async () => {
  const retry = 'nomad_retry { attempts = 2 backoff = "7h" max_backoff = "10h" }';
  const node = await embedSingleNode(cluster, `client { template { ${retry} } }`);
  const failed = run(node, 'web', rendering('{{ nomadVar "nomad/jobs@default.nowhere" }}'), 'failed');
  await node.clock.fireHours(7);
  await node.clock.fireHours(10);
  expect(JSON.stringify((await failed).TaskStates)).toContain('Template failed');
});

/** Serves one key over TLS, to clients with a certificate. It never answers a blocking query. */
async function fakeConsul(name = 'server-global', { isSilent = false } = {}) {
  const requests: IncomingMessage[] = [];
  const [ca, cert, key] = ['ca', name, `${name}-key`].map((each) => readFileSync(tlsFixture(each)));
  const server = await MockServer.start(
    (request, response) => {
      const { url = '' } = requests[requests.push(request) - 1] ?? {};
      if (isSilent || url.includes('index=')) return;
      const value = url.startsWith('/v1/kv/') ? [{ Key: 'k', Value: btoa('v') }] : { Config: { Version: '1.7.3' } };
      response.writeHead(200, { 'X-Consul-Index': '1' }).end(JSON.stringify(value));
    },
    { tls: { ca, cert, key, requestCert: true } },
  );
  const files = `ca_file = "${tlsFixture('ca')}" cert_file = "${tlsFixture('client')}" key_file = "${tlsFixture('client-key')}"`;
  return {
    requests,
    block: `consul { address = "127.0.0.1:${server.port}" ssl = true ${files} }`,
  };
}

test.each(['block_query_wait', 'block_query_wait_time'])(
  'templates ask Consul with its credentials and %s',
  async (key) => {
    const { block, requests } = await fakeConsul();
    const template = `template { use_client_consul_token = true ${key} = "77s" }`;
    const node = await embedSingleNode(
      cluster,
      `${block} consul { token = "t0ken" auth = "ann:pw" } client { ${template} }`,
    );
    expect(rendered(node, await run(node, 'web', rendering('{{ key "k" }}')))).toBe('v');
    await eventually(() => {
      const { headers } = requests.find(({ url }) => url?.includes('wait=77000ms')) ?? {};
      expect(headers).toMatchObject({ 'x-consul-token': 't0ken', authorization: `Basic ${btoa('ann:pw')}` });
    });
  },
);

test.each([
  ['verify_ssl = false', true],
  ['verify_ssl = true', false],
  ['verify_ssl = false enabled = false', false],
])('with consul { %s }, a Consul with the wrong name is found: %s', async (text, isFound) => {
  const { block } = await fakeConsul('server-wrong-region');
  const node = await embedSingleNode(cluster, `${block} consul { ${text} }`);
  await eventually(async () => expect('consul.version' in (await waitForNode(node)).Attributes).toBe(isFound));
});

test('only the consul block with the name default is used', async () => {
  const { block, requests } = await fakeConsul();
  await waitForNode(await embedSingleNode(cluster, block.replace('{', '{ name = "other"')));
  expect(requests).toEqual([]);
});

test('a request to Consul ends at its timeout', async () => {
  const { block, requests } = await fakeConsul('server-global', { isSilent: true });
  const clock = new ObservedClock();
  const started = embedSingleNode(cluster, `${block} consul { timeout = "7h" }`, { clock });
  await eventually(() => expect(requests).not.toEqual([]));
  await clock.fireHours(7);
  await eventually(() => expect(requests[0]?.socket.closed).toBe(true));
  await started;
});
